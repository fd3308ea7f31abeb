#include "client/receive/staging/staging_folder.hpp"

#include <gtest/gtest.h>
#include <sys/sysmacros.h>

#include <format>
#include <fstream>

#include "client/receive/staging/flush_watch.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/rename.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kHash = "0123456789abcdef0123456789abcdef01234567";
constexpr std::string_view kNextHash = "fedcba98765432100123456789abcdef01234567";

void write(const fs::path& path, std::string_view text) {
    fs::create_directories(path.parent_path());
    std::ofstream(path) << text;
}

std::string read(const fs::path& path) {
    return read_file(path, 1000);
}

TEST(StagingFolder, HasItsNameFromTheInfoHash) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    EXPECT_EQ(staging.content("x"), target / ".shoal-0123456789abcdef/content/x");
    staging.open();
    EXPECT_TRUE(fs::is_directory(target / ".shoal-0123456789abcdef"));
}

TEST(StagingFolder, MakesTheTarget) {
    const test::TemporaryFolder folder;
    StagingFolder staging(folder / "a/b", kHash);
    staging.open();
    EXPECT_TRUE(fs::is_directory(folder / "a/b"));
}

TEST(StagingFolder, LetsOnlyOneIn) {
    const test::TemporaryFolder target;
    StagingFolder first(target.path(), kHash);
    first.open();
    StagingFolder second(target.path(), kHash);
    EXPECT_THROW(second.open(), Error);
    StagingFolder other(target.path(), kNextHash);
    EXPECT_NO_THROW(other.open());
}

TEST(StagingFolder, FollowsNoLinkToItsLock) {
    const test::TemporaryFolder target;
    fs::create_directories(target / ".shoal-0123456789abcdef");
    fs::create_symlink(target / "elsewhere", target / ".shoal-0123456789abcdef/lock");
    StagingFolder staging(target.path(), kHash);
    EXPECT_THROW(staging.open(), Error);
    EXPECT_FALSE(fs::exists(target / "elsewhere"));
}

TEST(StagingFolder, KeepsManifestAndResumeForTheNextRun) {
    const test::TemporaryFolder target;
    {
        StagingFolder staging(target.path(), kHash);
        EXPECT_FALSE(staging.load_manifest());
        staging.open();
        staging.save_manifest("the manifest");
        staging.save_resume("the record");
    }
    StagingFolder staging(target.path(), kHash);
    staging.open();
    EXPECT_EQ(staging.load_manifest(), "the manifest");
    EXPECT_EQ(staging.load_resume(), "the record");
}

TEST(StagingFolder, DeliversAFileAndKeepsItInSightOfTheSession) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("file"), "content");
    EXPECT_EQ(read(staging.session_folder() / "file"), "content");
    staging.sync({});
    staging.deliver("file");
    EXPECT_EQ(read(target / "file"), "content");
    EXPECT_EQ(read(staging.session_folder() / "file"), "content");
    staging.remove();
    EXPECT_EQ(read(target / "file"), "content");
    EXPECT_FALSE(fs::exists(target / ".shoal-0123456789abcdef"));
}

TEST(StagingFolder, DeliversAFolder) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("folder") / "a/b", "content");
    staging.deliver("folder");
    staging.remove();
    EXPECT_EQ(read(target / "folder/a/b"), "content");
}

TEST(StagingFolder, ReplacesNothingWithoutAPlan) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("name"), "new");
    write(target / "name", "old");
    EXPECT_THROW(staging.deliver("name"), Error);
    EXPECT_EQ(read(target / "name"), "old");
    EXPECT_EQ(read(staging.content("name")), "new");
}

TEST(StagingFolder, KnowsADeliveryThatWasKilledOnEitherSideOfTheExchange) {
    const test::TemporaryFolder target;
    const fs::path folder = target / ".shoal-0123456789abcdef";
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("name"), "new");
    write(target / "name", "old");
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kNone);
    staging.deliver("name", {}, plan_update({""}, {}),
                    [&] { ASSERT_EQ(exchange_names(staging.content("name"), target / "name"), 0); });
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kOver);
    EXPECT_EQ(read(target / "name"), "new");
    // Killed before the exchange: the note is there, and names what is still in the hidden folder.
    fs::rename(target / "name", folder / "new");
    fs::rename(staging.content("name"), target / "name");
    fs::rename(folder / "new", staging.content("name"));
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kBegun);
    EXPECT_EQ(read(target / "name"), "old");
}

TEST(StagingFolder, KnowsADeliveryThatTookAFreeNameWithoutANote) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("name"), "new");
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kNone);
    staging.deliver("name", {}, Durable::kLater);
    EXPECT_FALSE(fs::exists(target / ".shoal-0123456789abcdef/delivery"));
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kOver);
    fs::remove(target / "name");
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kNone);
}

TEST(StagingFolder, FinishesADeliveryThatWasKilledWhileTheFileHadBothNames) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("name"), "new");
    fs::create_hard_link(staging.content("name"), target / "name");
    StagingFolder next_run(target.path(), kHash);
    EXPECT_EQ(next_run.finish_delivery("name"), StagingFolder::Delivery::kOver);
    EXPECT_FALSE(fs::exists(staging.content("name")));
    EXPECT_EQ(read(target / "name"), "new");
}

TEST(StagingFolder, TakesOverTheFolderOfADeliveryThatIsOver) {
    const test::TemporaryFolder target;
    StagingFolder first(target.path(), kHash);
    first.open();
    write(first.content("one"), "1");
    first.deliver("one", {}, Durable::kLater);
    StagingFolder next(target.path(), kNextHash);
    EXPECT_TRUE(next.open_with(first));
    EXPECT_FALSE(fs::exists(target / ".shoal-0123456789abcdef"));
    EXPECT_EQ(next.finish_delivery("one"), StagingFolder::Delivery::kNone) << "that was the other's";
    EXPECT_THROW(StagingFolder(target.path(), kNextHash).open(), Error) << "its lock comes along";
    write(next.content("two"), "2");
    EXPECT_EQ(read(next.session_folder() / "two"), "2");
    next.deliver("two", {}, Durable::kLater);
    EXPECT_EQ(read(next.session_folder() / "two"), "2");
    EXPECT_EQ(next.finish_delivery("two"), StagingFolder::Delivery::kOver);
    first.remove();
    next.remove();
    EXPECT_EQ(read(target / "one"), "1");
    fs::remove(target / "one");
    fs::remove(target / "two");
    EXPECT_TRUE(fs::is_empty(target.path()));
}

TEST(StagingFolder, TakesOverNoFolderThatHoldsMore) {
    const test::TemporaryFolder target;
    StagingFolder next(target.path(), kNextHash);
    StagingFolder first(target.path(), kHash);
    EXPECT_FALSE(next.open_with(first)) << "not open";
    first.open();
    write(first.content("one"), "1");
    EXPECT_FALSE(next.open_with(first)) << "not delivered";
    write(first.content("one.parts"), "of files that were not chosen");
    first.deliver("one", {}, Durable::kLater);
    EXPECT_FALSE(next.open_with(first));
    fs::remove(first.content("one.parts"));
    first.save_resume("the record");
    EXPECT_FALSE(next.open_with(first));
    StagingFolder elsewhere(target / "elsewhere", kNextHash);
    EXPECT_FALSE(elsewhere.open_with(first));
    first.remove();
    EXPECT_FALSE(fs::exists(target / ".shoal-0123456789abcdef"));
    EXPECT_FALSE(fs::exists(target / ".shoal-fedcba9876543210"));
}

TEST(StagingFolder, IsRemovedWithWhateverIsLeftInIt) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    staging.save_resume("the record");
    write(staging.content("folder") / "a", "old");
    staging.remove();
    EXPECT_TRUE(fs::is_empty(target.path()));
}

TEST(StagingFolder, KeepsTheOldContentOfALegacyDeliveryThatWasKilledAfterTheExchange) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    write(staging.content("name"), "old");
    write(target / "name", "new");
    write(staging.folder() / "delivery", std::format("{} 2", inode_of(target / "name")));
    EXPECT_EQ(staging.finish_delivery("name"), StagingFolder::Delivery::kOver);
    EXPECT_EQ(read(target / "name.old"), "old");
    EXPECT_EQ(read(target / "name"), "new");
}

TEST(StagingFolder, IsOnlyRemovedUnusedWithoutContent) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.remove_if_unused();
    staging.open();
    write(staging.content("file"), "content");
    staging.remove_if_unused();
    EXPECT_TRUE(fs::exists(staging.content("file")));
    fs::remove(staging.content("file"));
    staging.remove_if_unused();
    EXPECT_TRUE(fs::is_empty(target.path()));
}

TEST(StagingFolder, StaysWhereAnotherRunWaitsForItsFirstByte) {
    const test::TemporaryFolder target;
    StagingFolder first(target.path(), kHash);
    first.open();
    StagingFolder second(target.path(), kHash);
    EXPECT_THROW(second.open(), Error);
    second.remove_if_unused();
    EXPECT_TRUE(fs::exists(first.content("")));
}

TEST(StagingFolder, DeliversSomeFilesAsAFolderWhereThereIsNone) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    staging.open();
    write(staging.content("set") / "a/one", "1");
    staging.deliver("set", {"a/one"});
    EXPECT_EQ(read(target / "set/a/one"), "1");
    EXPECT_EQ(read(staging.session_folder() / "set/a/one"), "1");
    staging.remove();
    EXPECT_EQ(read(target / "set/a/one"), "1");
}

TEST(StagingFolder, OfAKilledRunLeadsNotToItsPlaceAnyMore) {
    const test::TemporaryFolder target;
    {
        StagingFolder killed(target.path(), kHash);
        killed.open();
        write(killed.content("set") / "one", "1");
        killed.deliver("set", {"one"});
    }
    StagingFolder next(target.path(), kHash);
    next.open();
    EXPECT_FALSE(fs::exists(next.content("set") / "one"));
    EXPECT_FALSE(fs::exists(next.session_folder() / "set/one"));
    EXPECT_EQ(read(target / "set/one"), "1");
}

TEST(StagingFolder, FinishesALegacyDeliveryOfSomeFilesThatWasKilled) {
    const test::TemporaryFolder target;
    StagingFolder next(target.path(), kHash);
    const fs::path hidden = next.content("set");
    // The first file is exchanged, but its old content is not yet beside it.
    write(target / "set/one", "1");
    write(hidden / "one", "old 1");
    write(target / "set/two", "old 2");
    write(hidden / "two", "2");
    write(next.folder() / "delivery", std::format("{} 2\n{} one\n{} two", inode_of(hidden),
                                                  inode_of(target / "set/one"), inode_of(hidden / "two")));
    EXPECT_EQ(next.finish_delivery("set"), StagingFolder::Delivery::kOver);
    EXPECT_EQ(next.noted_files(), (std::vector<std::string>{"one", "two"}));
    EXPECT_EQ(read(target / "set/one"), "1");
    EXPECT_EQ(read(target / "set/one.old"), "old 1");
    EXPECT_EQ(read(target / "set/two"), "2");
    EXPECT_EQ(read(target / "set/two.old"), "old 2");
    EXPECT_EQ(next.finish_delivery("set"), StagingFolder::Delivery::kOver)
        << "and a kill in that changes nothing";
    EXPECT_FALSE(fs::exists(target / "set/one.old.2"));
}

TEST(StagingFolder, IsUnusedWhereAKillLeftOnlyTheFolder) {
    const test::TemporaryFolder target;
    StagingFolder staging(target.path(), kHash);
    fs::create_directory(target / ".shoal-0123456789abcdef");
    staging.remove_if_unused();
    EXPECT_TRUE(fs::is_empty(target.path()));
}

TEST(StagingFolder, KeepsWhatWasWrittenToALegacyStandIn) {
    const test::TemporaryFolder target;
    StagingFolder next(target.path(), kHash);
    write(target / "set/one", "1");
    write(next.folder() / "update/stand-ins/result", "r");
    write(next.folder() / "delivery", std::format("{} 1", inode_of(target / "set")));
    EXPECT_EQ(next.finish_delivery("set"), StagingFolder::Delivery::kOver);
    EXPECT_EQ(read(target / "set.extra/result"), "r");
}

TEST(StagingFolder, FinishesNothingThatIsNotAsItWasNoted) {
    const test::TemporaryFolder target;
    write(target / "set/zero", "0");
    StagingFolder next(target.path(), kHash);
    const fs::path hidden = next.content("set");
    write(hidden / "one", "another one");
    write(next.folder() / "delivery",
          std::format("{} 0\n{} one", inode_of(hidden), inode_of(target / "set/zero")));
    EXPECT_EQ(next.finish_delivery("set"), StagingFolder::Delivery::kBegun);
    EXPECT_FALSE(fs::exists(target / "set/one"));
}

TEST(StagingFolder, RemovesWhatAKilledRunLeftAndNothingOfOneUnderWay) {
    test::TemporaryFolder folder;
    const std::string hash(40, 'a');
    {
        StagingFolder killed(folder.path(), hash);
        killed.open();
        std::ofstream(killed.content("model.bin")) << "what was replaced";
        StagingFolder(folder.path(), hash).remove_leftovers();
        EXPECT_TRUE(std::filesystem::exists(killed.content("model.bin")));
    }
    StagingFolder next(folder.path(), hash);
    next.remove_leftovers();
    EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
    next.remove_leftovers();
}

TEST(FlushWatch, CountsOnlyTheWritesOfItsBlockDevice) {
    const test::TemporaryFolder root;
    std::filesystem::create_directories(root / "sys/dev/block/8:1");
    std::filesystem::create_directories(root / "proc");
    std::ofstream(root / "sys/dev/block/8:1/stat") << "  1 0 8 0  5 0 100 9 0";
    std::ofstream(root / "proc/vmstat") << "nr_dirty 50\n";
    FlushWatch watch(makedev(8, 1), root.path());
    std::ofstream(root / "sys/dev/block/8:1/stat") << "  2 0 16 0  5 0 100 12 1";
    std::ofstream(root / "proc/vmstat") << "nr_dirty 10\n";
    EXPECT_FALSE(watch.has_advanced());
    std::ofstream(root / "sys/dev/block/8:1/stat") << "  2 0 16 0  6 0 108 12 0";
    EXPECT_TRUE(watch.has_advanced());
    EXPECT_FALSE(watch.has_advanced());
}

TEST(FlushWatch, NeedsEverFewerUnwrittenPagesWithoutABlockDevice) {
    const test::TemporaryFolder root;
    std::filesystem::create_directories(root / "proc");
    const auto set_pages = [&](int dirty, int being_written) {
        std::ofstream(root / "proc/vmstat")
            << "nr_free_pages 7\nnr_dirty " << dirty << "\nnr_writeback " << being_written << '\n';
    };
    set_pages(100, 0);
    FlushWatch watch(makedev(0, 40), root.path());
    set_pages(0, 100);
    EXPECT_FALSE(watch.has_advanced());
    set_pages(0, 60);
    EXPECT_TRUE(watch.has_advanced());
    set_pages(30, 60);
    EXPECT_FALSE(watch.has_advanced());
    set_pages(0, 60);
    EXPECT_FALSE(watch.has_advanced());
}

}  // namespace
}  // namespace shoal::client
