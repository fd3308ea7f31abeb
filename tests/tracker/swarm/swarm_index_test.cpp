#include "tracker/swarm/swarm_index.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <unordered_map>
#include <vector>

namespace shoal::tracker {
namespace {

InfoHash numbered_hash(std::uint32_t number) {
    InfoHash info_hash;
    std::memcpy(info_hash.bytes.data(), &number, sizeof number);
    return info_hash;
}

TEST(SwarmIndex, FindsWhatWasInsertedAndNotErased) {
    std::vector<Swarm> swarms(3000);
    SwarmIndex index;
    EXPECT_EQ(index.find(numbered_hash(0)), nullptr);
    for (std::uint32_t i = 0; i < swarms.size(); ++i) {
        swarms[i].info_hash = numbered_hash(i);
        index.insert(swarms[i], i);
    }
    for (std::uint32_t i = 0; i < swarms.size(); i += 3) index.erase(swarms[i]);
    for (std::uint32_t i = 0; i < swarms.size(); ++i) {
        const SwarmIndex::Entry* const entry = index.find(numbered_hash(i));
        ASSERT_EQ(entry == nullptr, i % 3 == 0) << i;
        if (entry == nullptr) continue;
        EXPECT_EQ(entry->index, i);
        EXPECT_EQ(entry->swarm, &swarms[i]);
    }
}

TEST(SwarmIndex, TellsApartInfoHashesThatAGuessConfuses) {
    Swarm first;
    Swarm second;
    std::unordered_map<std::uint32_t, InfoHash> seen;
    for (std::uint32_t number = 0; first.info_hash == second.info_hash; ++number) {
        second.info_hash = numbered_hash(number);
        const auto short_hash = static_cast<std::uint32_t>(std::hash<InfoHash>{}(second.info_hash));
        first.info_hash = seen.emplace(short_hash, second.info_hash).first->second;
    }
    SwarmIndex index;
    index.insert(first, 1);
    ASSERT_NE(index.guess(second.info_hash), nullptr);
    EXPECT_EQ(index.find(second.info_hash), nullptr);
    index.insert(second, 2);
    EXPECT_EQ(index.find(first.info_hash)->index, 1u);
    EXPECT_EQ(index.find(second.info_hash)->index, 2u);
}

}  // namespace
}  // namespace shoal::tracker
