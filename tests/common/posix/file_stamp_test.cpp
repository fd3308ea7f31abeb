#include "common/posix/file_stamp.hpp"

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

TEST(FileStamp, ChangesWithEveryWrite) {
    const test::TemporaryFolder folder;
    const auto path = folder / "file";
    EXPECT_FALSE(stamp_of(path));
    std::ofstream(path) << "one";
    const auto before = stamp_of(path);
    ASSERT_TRUE(before);
    EXPECT_EQ(before->size, 3u);
    EXPECT_EQ(stamp_of(path), before);
    std::ofstream(path) << "two!";
    EXPECT_NE(stamp_of(path), before);
}

TEST(FileStamp, OnlyTheCtimeMayDifferInOneVersion) {
    const FileStamp stamp{1, 2, 3, 4};
    EXPECT_TRUE(stamp.is_same_version({1, 2, 3, 9}));
    for (const FileStamp& other : {FileStamp{9, 2, 3, 4}, FileStamp{1, 9, 3, 4}, FileStamp{1, 2, 9, 4}})
        EXPECT_FALSE(stamp.is_same_version(other));
}

TEST(FileStamp, IsRacyForLongerWithACoarseClock) {
    constexpr std::int64_t kSecond = 1'000'000'000;
    const FileStamp fine{.changed_ns = kSecond + 1};
    const FileStamp coarse{.changed_ns = kSecond};
    EXPECT_TRUE(fine.is_racy(kSecond + 1000));
    EXPECT_FALSE(fine.is_racy(2 * kSecond));
    EXPECT_TRUE(coarse.is_racy(2 * kSecond));
    EXPECT_FALSE(coarse.is_racy(4 * kSecond));
}

}  // namespace
}  // namespace shoal
