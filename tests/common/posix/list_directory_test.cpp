#include "common/posix/list_directory.hpp"

#include <gtest/gtest.h>

#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

TEST(ListDirectory, SortsTheNamesAndClearsAnEarlierError) {
    const test::TemporaryFolder folder;
    for (const char* name : {"b", ".hidden", "a/below", "B"}) make_directories(folder / "top" / name);
    const std::vector<std::string> expected{".hidden", "B", "a", "b"};
    std::error_code error = std::make_error_code(std::errc::io_error);
    EXPECT_EQ(names_in(folder / "top", error), expected);
    EXPECT_FALSE(error);
    EXPECT_EQ(list_directory(folder / "top"), expected);
}

TEST(ListDirectory, EachFormTreatsAMissingDirectoryInItsOwnWay) {
    const test::TemporaryFolder folder;
    EXPECT_TRUE(names_in(folder / "missing").empty());
    std::error_code error;
    EXPECT_TRUE(names_in(folder / "missing", error).empty());
    EXPECT_EQ(error, std::errc::no_such_file_or_directory);
    EXPECT_THROW(list_directory(folder / "missing"), Error);
}

}  // namespace
}  // namespace shoal
