#include "client/send/content_snapshot.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "common/posix/file_descriptor.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::IsNull;
using ::testing::NotNull;

/// What a file system with reflinks does, on any.
bool copy_all(int from, int to) {
    std::array<char, 64> buffer{};
    const ssize_t bytes = ::pread(from, buffer.data(), buffer.size(), 0);
    return bytes >= 0 && ::write(to, buffer.data(), static_cast<std::size_t>(bytes)) == bytes;
}

bool cannot(int, int) {
    errno = EOPNOTSUPP;
    return false;
}

std::string text_of(const fs::path& path) {
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    return text.str();
}

/// A folder "today" of two files.
class Snapshot : public ::testing::Test {
  protected:
    Snapshot() {
        write("sub/model", "old");
        write("readme", "read");
    }
    void write(const std::string& path, const std::string& text) {
        fs::create_directories((content_ / path).parent_path());
        std::ofstream(content_ / path) << text;
    }
    std::unique_ptr<ContentSnapshot> take(const ContentSnapshot::CloneFile& clone = copy_all) {
        return ContentSnapshot::take(
            content_, {}, manifest::walk_content(content_, {}),
            [this](const std::string& line) { warnings_.push_back(line); }, clone);
    }
    /// How many there are beside the content.
    std::ptrdiff_t snapshots() {
        return std::count_if(fs::directory_iterator(folder_.path()), fs::directory_iterator(),
                             [](const auto& entry) { return ContentSnapshot::is_folder(entry.path()); });
    }

    test::TemporaryFolder folder_;
    fs::path content_ = folder_ / "today";
    std::vector<std::string> warnings_;
};

TEST_F(Snapshot, StaysAsTheContentWasWhoeverWritesToThat) {
    ASSERT_EQ(::chmod((content_ / "readme").c_str(), 0640), 0);
    const auto snapshot = take();
    ASSERT_THAT(snapshot, NotNull());
    write("sub/model", "new");
    fs::remove(content_ / "readme");
    EXPECT_EQ(snapshot->content().filename(), "today");
    EXPECT_EQ(text_of(snapshot->content() / "sub/model"), "old");
    EXPECT_EQ(text_of(snapshot->content() / "readme"), "read");
    EXPECT_EQ(fs::status(snapshot->content() / "readme").permissions(), fs::perms{0640});
    EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Snapshot, OfASingleFileHasItsName) {
    content_ = content_ / "readme";
    const auto snapshot = take();
    ASSERT_THAT(snapshot, NotNull());
    EXPECT_EQ(text_of(snapshot->folder() / "readme"), "read");
}

TEST_F(Snapshot, GoesWithItsMakerUnlessItIsLeft) {
    take();
    EXPECT_EQ(snapshots(), 0);
    take()->leave();
    EXPECT_EQ(snapshots(), 1);
}

TEST_F(Snapshot, IsNoneWhereTheFileSystemCannotAndNobodyIsToldOfThat) {
    EXPECT_THAT(take(cannot), IsNull());
    EXPECT_EQ(snapshots(), 0);
    EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Snapshot, IsNoneWhileSomebodyWrites) {
    const FileDescriptor writer(::open((content_ / "sub/model").c_str(), O_WRONLY | O_CLOEXEC));
    EXPECT_THAT(take(), IsNull());
    EXPECT_THAT(warnings_, ElementsAre(HasSubstr("it is open for writing")));
    EXPECT_EQ(snapshots(), 0);
}

TEST_F(Snapshot, IsNoneWhereTheContentChangesMeanwhile) {
    const auto late = [this](int from, int to) {
        write("another", "file");
        return copy_all(from, to);
    };
    EXPECT_THAT(take(late), IsNull());
    EXPECT_THAT(warnings_, ElementsAre(HasSubstr("changed while the snapshot was taken")));
}

TEST_F(Snapshot, OfAMakerThatWasKilledIsRemovedUnlessADaemonServesIt) {
    const auto under_way = take();
    fs::path forgotten, served, retired;
    for (fs::path* const left : {&forgotten, &served, &retired}) {
        const auto snapshot = take();
        snapshot->leave();
        *left = snapshot->folder();
    }
    ContentSnapshot::note_served(served);
    ContentSnapshot::note_served(retired);
    ContentSnapshot::remove_leftovers(folder_.path(), [&](const fs::path& one) { return one == served; });
    EXPECT_TRUE(fs::exists(under_way->folder()));
    EXPECT_TRUE(fs::exists(served));
    EXPECT_FALSE(fs::exists(forgotten));
    EXPECT_FALSE(fs::exists(retired));
    EXPECT_TRUE(fs::exists(content_));
}

}  // namespace
}  // namespace shoal::client
