#include "client/channels/publish/served_releases.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

TEST(KeepsSnapshot, BeyondTheChannelsCountOnlyDuringADownload) {
    EXPECT_TRUE(keeps_snapshot({.newer = 2, .superseded_for = 9h, .idle_for = 9h}, 3, false));
    EXPECT_FALSE(keeps_snapshot({.newer = 3, .superseded_for = 9s, .idle_for = 9s}, 3, false));
    EXPECT_TRUE(keeps_snapshot({.newer = 9, .superseded_for = 9min}, 3, false));
    EXPECT_FALSE(keeps_snapshot({.newer = 9, .superseded_for = 9h}, 3, false));
}

TEST(KeepsSnapshot, WithDeletedDataOnlyWhileTheDiskCanAffordIt) {
    SnapshotUse use{.newer = 1, .deleted_bytes = 1, .deleted_for = 1min, .free_bytes = 1000};
    EXPECT_TRUE(keeps_snapshot(use, 3, false));
    use.deleted_bytes = 100;
    EXPECT_FALSE(keeps_snapshot(use, 3, false));
    use.newer = 0;
    EXPECT_TRUE(keeps_snapshot(use, 3, false));
    EXPECT_FALSE(keeps_snapshot(use, 3, true));
    EXPECT_FALSE(keeps_snapshot({.deleted_bytes = 1, .free_bytes = 0}, 3, false));
}

}  // namespace
}  // namespace shoal::client
