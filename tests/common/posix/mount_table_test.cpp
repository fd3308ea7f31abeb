#include "common/posix/mount_table.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

Mount mounted(const std::string& point, const std::string& id, const std::string& parent_id) {
    return {point, "ext4", "8:1", "/", id, parent_id};
}

TEST(MountOf, FindsTheInnermostMountInAnyOrder) {
    const std::vector table{mounted("/srv/data", "3", "2"), mounted("/srv", "2", "1"),
                            mounted("/", "1", "1")};
    EXPECT_EQ(mount_of("/", table).id, "1");
    EXPECT_EQ(mount_of("/srv/database", table).id, "2");
    EXPECT_EQ(mount_of("/srv/data", table).id, "3");
    EXPECT_EQ(mount_of("/srv/data/releases/", table).id, "3");
    EXPECT_EQ(mount_of("/srv", {}).id, "");
}

TEST(MountOf, SkipsMountsThatOthersHide) {
    const std::vector table{mounted("/", "1", "0"), mounted("/srv/data", "2", "1"), mounted("/srv", "3", "1"),
                            mounted("/srv", "4", "3")};
    EXPECT_EQ(mount_of("/srv/data/releases", table).id, "4");
}

}  // namespace
}  // namespace shoal
