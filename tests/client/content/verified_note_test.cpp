#include "client/content/verified_note.hpp"

#include <gtest/gtest.h>
#include <sys/xattr.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

class VerifiedNoteTest : public testing::Test {
  protected:
    VerifiedNoteTest() {
        manifest_.info_hash_v1 = std::string(40, 'a');
        manifest_.name = "content";
        for (const char* const name : {"one", "two"}) {
            manifest::FileEntry file;
            file.path = name;
            file.size = 3;
            manifest_.files.push_back(file);
            fs::create_directories(content_);
            std::ofstream(content_ / name) << "abc";
        }
    }
    void write_note() const { note_verified(manifest_, content_, ContentWatch(manifest_, content_)); }
    [[nodiscard]] bool noted_now() const { return is_noted_verified(manifest_, content_); }

    const test::TemporaryFolder folder_;
    const fs::path content_ = folder_ / "content";
    manifest::Manifest manifest_;
};

TEST_F(VerifiedNoteTest, IsBelievedForThisTorrentAlone) {
    EXPECT_FALSE(noted_now());
    write_note();
    EXPECT_TRUE(noted_now());
    manifest_.info_hash_v1 = std::string(40, 'b');
    EXPECT_FALSE(noted_now());
}

TEST_F(VerifiedNoteTest, IsNotBelievedOfFilesThatChanged) {
    write_note();
    std::ofstream(content_ / "two") << "abd";
    EXPECT_FALSE(noted_now());
    write_note();
    fs::remove(content_ / "one");
    EXPECT_FALSE(noted_now());
}

TEST_F(VerifiedNoteTest, IsNotBelievedOfFilesThatWereTouchedAfterIt) {
    constexpr const char* kAttribute = "user.shoal.verified";
    write_note();
    std::string note(500, ' ');
    const ssize_t size = ::getxattr(content_.c_str(), kAttribute, note.data(), note.size());
    ASSERT_GT(size, 0);
    note.resize(static_cast<std::size_t>(size));
    // As if it had been made a minute before: the system's own time of the files tells of every write.
    const std::size_t digits = note.find(' ');
    const std::int64_t noted = std::stoll(note.substr(0, digits));
    note = std::to_string(noted - 60'000'000'000) + note.substr(digits);
    ASSERT_EQ(::setxattr(content_.c_str(), kAttribute, note.data(), note.size(), 0), 0);
    EXPECT_FALSE(noted_now());
}

TEST_F(VerifiedNoteTest, DoesNotHoldForACopy) {
    write_note();
    const fs::path copy = folder_ / "copy";
    fs::copy(content_, copy, fs::copy_options::recursive);
    EXPECT_FALSE(is_noted_verified(manifest_, copy));
}

}  // namespace
}  // namespace shoal::client
