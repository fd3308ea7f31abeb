#include "client/channels/follow/release_readers.hpp"

#include <gtest/gtest.h>
#include <sys/mount.h>

#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

TEST(ReleaseReaders, AVolumeKeepsTheTreeThatWasCurrent) {
    const test::TemporaryFolder folder;
    const std::filesystem::path channel = folder / "the channel";
    for (const char* name : {"current", ".tree-2"}) std::filesystem::create_directories(channel / name);
    std::filesystem::create_directory(folder / "volume");
    ASSERT_EQ(::mount((channel / "current").c_str(), (folder / "volume").c_str(), nullptr, MS_BIND, nullptr),
              0)
        << "it needs root";
    std::filesystem::rename(channel / "current", channel / ".tree-1");
    ReleaseReaders readers(channel);
    EXPECT_TRUE(readers.is_in_use(".tree-1", 1));
    EXPECT_FALSE(readers.is_in_use(".tree-2", 1));
    ASSERT_EQ(::umount2((folder / "volume").c_str(), MNT_DETACH), 0);
    // A mount namespace that another test has just created has a copy of the mount, which this detaches.
    std::filesystem::remove(folder / "volume");
    EXPECT_FALSE(readers.is_in_use(".tree-1", 2));
}

TEST(ReleaseReaders, AHiddenMountIsNotTakenForTheChannelsDisk) {
    const test::TemporaryFolder folder;
    const std::filesystem::path channel = folder / "disk/channel";
    const auto mount = [](const std::filesystem::path& from, const std::filesystem::path& to,
                          unsigned long flags) {
        std::filesystem::create_directories(to);
        return ::mount(from.c_str(), to.c_str(), "tmpfs", flags, nullptr);
    };
    ASSERT_EQ(mount("hidden", channel, 0), 0) << "it needs root";
    EXPECT_EQ(mount("visible", folder / "disk", 0), 0);
    std::filesystem::create_directories(channel / "1");
    EXPECT_EQ(mount(channel / "1", folder / "volume", MS_BIND), 0);
    EXPECT_TRUE(ReleaseReaders(channel).is_in_use("1", 1));
    for (const std::filesystem::path& point : {folder / "volume", folder / "disk", channel})
        EXPECT_EQ(::umount2(point.c_str(), MNT_DETACH), 0);
}

}  // namespace
}  // namespace shoal::daemon
