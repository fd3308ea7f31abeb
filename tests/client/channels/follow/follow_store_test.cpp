#include "client/channels/follow/follow_store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

FollowRecord sample() {
    FollowRecord record;
    record.root = std::string("d\0\xff", 3);
    record.folder =
        "/srv/m\xf6"
        "del";
    record.labels = {"canary"};
    record.head = record.ratchet = record.root;
    LocalRelease release;
    release.name = {43, {}};
    release.name.digest.fill(7);
    release.hash = std::string(40, 'a');
    release.publisher = "0123456789ABCDEF";
    release.folder = "43";
    release.root =
        "43/t\xf6"
        "day";
    release.complete = true;
    release.used_at = 5;
    record.releases.add(release);
    record.told = release.name;
    record.given_up = 9;
    record.failure = "why";
    return record;
}

TEST(FollowStore, GivesBackWhatItWasGiven) {
    const test::TemporaryFolder folder;
    FollowStore(folder.path()).save("camera/latest", sample());
    const auto records = FollowStore(folder.path()).load();
    ASSERT_EQ(records.size(), 1u);
    EXPECT_EQ(write_record(records.front()), write_record(sample()));
    EXPECT_EQ(records.front().folder, sample().folder);
    FollowStore(folder.path()).remove("camera/latest");
    EXPECT_TRUE(FollowStore(folder.path()).load().empty());
}

TEST(FollowStore, SetsAsideWhatIsDamaged) {
    const test::TemporaryFolder folder;
    const FollowStore store(folder.path());
    store.save("good", sample());
    FollowRecord outside = sample();
    LocalRelease release = outside.releases.all().front();
    release.name.number = 44;
    release.folder = "..";
    outside.releases.add(release);
    store.save("outside", outside);
    write_file_atomically(folder / "channels" / "half.json", write_record(sample()).substr(0, 50),
                          Overwrite::kYes);
    EXPECT_EQ(store.load().size(), 1u);
    EXPECT_TRUE(std::filesystem::exists(folder / "channels" / "outside.json.damaged"));
    EXPECT_EQ(store.load().size(), 1u);
}

TEST(FollowStore, ReadsProgramsThatWereWrittenForTheChannel) {
    const test::TemporaryFolder folder;
    const FollowStore store(folder.path());
    EXPECT_EQ(store.hooks("a/b").check, "");
    const auto path = hooks_path(folder.path(), "a/b");
    write_file_atomically(path, write_hooks({"try", "reload", 5, "mark"}), Overwrite::kYes);
    EXPECT_EQ(store.hooks("a/b").on_switch, "reload");
    EXPECT_EQ(store.hooks("a/b").mark, "mark");
    std::filesystem::rename(path, folder / "elsewhere");
    std::filesystem::create_symlink(folder / "elsewhere", path);
    EXPECT_THROW(static_cast<void>(store.hooks("a/b")), Error)
        << "whoever can make links here must not choose the file";
}

TEST(FollowStore, AHostIsTheSameUntilItIsClonedAndNamed) {
    const test::TemporaryFolder one;
    const test::TemporaryFolder two;
    const std::string id = FollowStore(one.path()).host_id("node1");
    EXPECT_EQ(id.size(), 16u);
    EXPECT_EQ(FollowStore(one.path()).host_id("node1"), id);
    EXPECT_NE(FollowStore(one.path()).host_id("node2"), id);
    EXPECT_NE(FollowStore(two.path()).host_id("node1"), id);
}

}  // namespace
}  // namespace shoal::daemon
