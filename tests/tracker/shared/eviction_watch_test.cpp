#include "tracker/shared/eviction_watch.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::tracker {
namespace {

std::string info_with_evictions(unsigned keys) {
    return "total_evicted_keys:1\r\nevicted_keys:" + std::to_string(keys) + "\r\n";
}

TEST(EvictionWatch, AsksForARewriteOnlyAfterNewEvictions) {
    EvictionWatch watch;
    EXPECT_FALSE(watch.needs_rewrite(info_with_evictions(7), 100)) << "before this tracker's time";
    EXPECT_TRUE(watch.needs_rewrite(info_with_evictions(8), 105));
    EXPECT_FALSE(watch.needs_rewrite(info_with_evictions(8), 200));
    EXPECT_FALSE(watch.needs_rewrite(info_with_evictions(0), 205)) << "the count was reset";
    EXPECT_TRUE(watch.needs_rewrite(info_with_evictions(1), 210));
}

TEST(EvictionWatch, RewritesEverMoreRarelyWhileEvictionsGoOn) {
    EvictionWatch watch;
    std::vector<UnixSeconds> times;
    for (UnixSeconds now = 0; now < 2000; now += 5)
        if (watch.needs_rewrite(info_with_evictions(now), now)) times.push_back(now);
    EXPECT_EQ(times, (std::vector<UnixSeconds>{5, 15, 35, 75, 155, 315, 635, 1235, 1835}));
}

}  // namespace
}  // namespace shoal::tracker
