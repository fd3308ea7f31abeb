#include "client/channels/follow/release_folders.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>
#include <iterator>

#include "common/base/error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

class ReleaseFoldersTest : public testing::Test {
  protected:
    void fill(const std::string& release) const {
        folders.make(release);
        fs::create_directories(folders.path(release) / "today" / "sub");
        std::ofstream(folders.path(release) / "today" / "sub" / "file") << release;
    }
    [[nodiscard]] bool anybody_writes(const fs::path& path) const {
        return (fs::status(path).permissions() & (fs::perms::owner_write | fs::perms::group_write |
                                                  fs::perms::others_write)) != fs::perms::none;
    }

    test::TemporaryFolder temporary;
    ReleaseFolders folders{temporary / "to"};
};

TEST_F(ReleaseFoldersTest, PointsToAReleaseAndToTheNext) {
    folders.open();
    for (const char* const release : {"1", "2"}) {
        fill(release);
        const std::string content = std::string(release) + "/today";
        EXPECT_FALSE(folders.is_current(content));
        folders.point_to(content);
        EXPECT_TRUE(folders.is_current(content));
        EXPECT_TRUE(fs::exists(folders.link() / "sub" / "file"));
    }
    EXPECT_FALSE(folders.is_current("1/today"));
}

class ExchangeTest : public ReleaseFoldersTest {
  protected:
    ExchangeTest() {
        exchanging.open();
        for (const char* const release : {"1", "2"}) {
            fill(release);
            folders.make_read_only(release);
        }
    }
    [[nodiscard]] std::string content() const {
        std::ifstream file(folders.link() / "sub" / "file");
        return {std::istreambuf_iterator<char>(file), {}};
    }
    [[nodiscard]] bool is_link() const { return fs::is_symlink(fs::symlink_status(folders.link())); }

    ReleaseFolders exchanging{temporary / "to", Placement::kExchange};
};

TEST_F(ExchangeTest, ShowsEachReleaseInAFolderThatIsNoLink) {
    for (const char* const release : {"1", "2", "1", "2"}) {
        exchanging.point_to(std::string(release) + "/today");
        EXPECT_FALSE(is_link());
        EXPECT_EQ(content(), release);
        EXPECT_TRUE(exchanging.is_current(std::string(release) + "/today"));
        EXPECT_FALSE(anybody_writes(folders.link() / "sub"));
    }
    exchanging.open();
    EXPECT_EQ(content(), "2");
}

TEST_F(ExchangeTest, WhoHasTheOldFolderOpenGoesOnReadingIt) {
    exchanging.point_to("1/today");
    const fs::path old = temporary / "to" / ".tree-1";
    EXPECT_FALSE(fs::exists(old));
    const auto inode = [](const fs::path& path) {
        struct stat info {};
        EXPECT_EQ(::stat(path.c_str(), &info), 0);
        return info.st_ino;
    };
    const auto before = inode(folders.link());
    exchanging.point_to("2/today");
    EXPECT_EQ(inode(old), before) << "the folder itself stays, under another name";
    const fs::path hidden = exchanging.hide("1");
    delete_all(hidden);
    EXPECT_FALSE(fs::exists(old)) << "it goes with its release";
    EXPECT_EQ(content(), "2");
}

TEST_F(ExchangeTest, FollowsWhatWasMended) {
    exchanging.point_to("1/today");
    folders.make_writable("1");
    const fs::path file = folders.path("1/today/sub/file");
    fs::remove(file);
    std::ofstream(file) << "mended";
    exchanging.point_to("1/today");
    EXPECT_EQ(content(), "mended");
}

TEST_F(ExchangeTest, TakesTheLinksPlaceAndGivesItBack) {
    folders.point_to("1/today");
    exchanging.point_to("2/today");
    EXPECT_FALSE(is_link());
    folders.open();
    folders.point_to("1/today");
    EXPECT_TRUE(is_link());
    EXPECT_EQ(content(), "1");
}

TEST_F(ExchangeTest, PutsInOrderWhatAKillRightAfterTheSwitchLeft) {
    exchanging.point_to("1/today");
    exchanging.point_to("2/today");
    // As between the exchange and the renaming of what was current.
    fs::rename(temporary / "to" / ".tree-1", temporary / "to" / ".tree-2");
    exchanging.open();
    EXPECT_TRUE(fs::exists(temporary / "to" / ".tree-1"));
    EXPECT_FALSE(fs::exists(temporary / "to" / ".tree-2"));
    EXPECT_EQ(content(), "2");
}

TEST_F(ReleaseFoldersTest, IsReadOnlyUntilItIsDeleted) {
    folders.open();
    fill("1");
    folders.make_read_only("1");
    for (const fs::path& path : {fs::path("1"), fs::path("1/today/sub"), fs::path("1/today/sub/file")})
        EXPECT_FALSE(anybody_writes(folders.path(path.string())));
    const fs::path hidden = folders.hide("1");
    EXPECT_FALSE(fs::exists(folders.path("1")));
    EXPECT_THAT(folders.hidden(), testing::ElementsAre(hidden));
    delete_all(hidden);
    EXPECT_TRUE(folders.hidden().empty());
    EXPECT_EQ(folders.hide("1"), fs::path());
}

TEST_F(ReleaseFoldersTest, TakesNoNameTwice) {
    folders.open();
    std::string recorded;
    const auto free_name = [&] {
        return folders.free_name(1, "0123456789", [&](const std::string& name) { return name == recorded; });
    };
    EXPECT_EQ(free_name(), "1");
    fill("1");
    EXPECT_EQ(free_name(), "1-01234567");
    fill("1-01234567");
    EXPECT_EQ(free_name(), "1-01234567-2");
    recorded = "1-01234567-2";
    EXPECT_EQ(free_name(), "1-01234567-3");
}

TEST_F(ReleaseFoldersTest, RefusesAPlaceWhereSomethingElseIsCurrent) {
    fs::create_directories(temporary / "to" / "current");
    EXPECT_THROW(folders.open(), Error);
}

}  // namespace
}  // namespace shoal::daemon
