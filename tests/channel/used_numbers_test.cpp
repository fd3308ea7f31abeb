#include "channel/used_numbers.hpp"

#include <gtest/gtest.h>

namespace shoal::channel {
namespace {

UsedNumbers after_gap(UsedNumbers used, std::int64_t release, std::int64_t sequence) {
    used.add_after_gap(release, sequence);
    return used;
}

TEST(UsedNumbers, TheNextHeadSkipsNoNumber) {
    EXPECT_EQ(after_gap({3, 7}, 3, 8), (UsedNumbers{3, 8}));
    EXPECT_EQ(after_gap({3, 7}, 4, 8), (UsedNumbers{4, 8}));
    EXPECT_EQ(after_gap({1, 1}, 3, 3), (UsedNumbers{3, 3}));
}

TEST(UsedNumbers, ARollbackDoesNotHideTheReleasesBeforeIt) {
    // Releases 2, 3 and 4 were missed, and the fifth head returns to 3.
    EXPECT_EQ(after_gap({1, 1}, 3, 5), (UsedNumbers{4, 5}));
    EXPECT_EQ(after_gap({}, 1, 5), (UsedNumbers{4, 5}));
}

TEST(UsedNumbers, NeitherAnOlderHeadNorAHugeOneChangesThem) {
    EXPECT_EQ(after_gap({3, 7}, 2, 4), (UsedNumbers{3, 7}));
    EXPECT_EQ(after_gap({3, 7}, INT64_MAX, INT64_MAX), (UsedNumbers{3, 7}));
}

}  // namespace
}  // namespace shoal::channel
