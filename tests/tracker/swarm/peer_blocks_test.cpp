#include "tracker/swarm/peer_blocks.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <span>
#include <vector>

namespace shoal::tracker {
namespace {

TEST(PeerBlocks, AreFreeAndApartAcrossSmallAndHugePages) {
    PeerBlocks memory;
    std::vector<std::span<Peer>> blocks;
    for (std::uint32_t number = 0; number < 2500; ++number) {
        for (Peer& peer : blocks.emplace_back(memory.take(), PeerBlocks::kPeers)) {
            ASSERT_EQ(peer.state, PeerState::kFree);
            peer.key = number;
        }
    }
    for (std::uint32_t number = 0; number < blocks.size(); ++number) {
        for (const Peer& peer : blocks[number]) ASSERT_EQ(peer.key, number);
    }
}

}  // namespace
}  // namespace shoal::tracker
