#include "tracker/swarm/peer_directory.hpp"

#include <gtest/gtest.h>

#include <cstring>

namespace shoal::tracker {
namespace {

TEST(PeerDirectory, FindsEarlyPeersAfterThePlacesHaveGrownWider) {
    constexpr std::uint32_t kPeers = 5000;
    PeerBlocks memory;
    PeerPool pool(memory);
    PeerDirectory directory(pool);
    for (std::uint32_t i = 0; i < kPeers; ++i) {
        const std::uint32_t place = pool.take();
        PeerContact& contact = pool[place].contact;
        std::memcpy(contact.peer_id.bytes.data() + 16, &i, sizeof i);
        contact.set(IpAddress::v4({10, 0, 0, 1}), static_cast<std::uint16_t>(1000 + i));
        directory.insert(place);
    }
    for (std::uint32_t place = 0; place < kPeers; place += 3) directory.erase(place);
    for (std::uint32_t place = 0; place < kPeers; ++place) {
        const PeerName name{0, 0, pool[place].contact};
        const std::uint32_t expected = place % 3 == 0 ? PeerPool::kNone : place;
        ASSERT_EQ(directory.find(name), expected);
        ASSERT_EQ(directory.find_by_endpoint4(name), expected);
        ASSERT_EQ(directory.guess(name), expected);
    }
}

}  // namespace
}  // namespace shoal::tracker
