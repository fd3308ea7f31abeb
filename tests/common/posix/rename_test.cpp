#include "common/posix/rename.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <filesystem>

#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

TEST(Rename, ToAFreeNameReplacesNothing) {
    const test::TemporaryFolder folder;
    write_file_atomically(folder / "new", "new", Overwrite::kNo);
    write_file_atomically(folder / "taken", "old", Overwrite::kNo);
    EXPECT_EQ(rename_to_free_name(folder / "new", folder / "taken"), EEXIST);
    EXPECT_EQ(move_to_free_name(folder / "new", folder / "taken"), EEXIST);
    EXPECT_EQ(read_file(folder / "taken", 3), "old");
    EXPECT_EQ(rename_to_free_name(folder / "new", folder / "free"), 0);
    EXPECT_EQ(read_file(folder / "free", 3), "new");
    EXPECT_FALSE(std::filesystem::exists(folder / "new"));
}

}  // namespace
}  // namespace shoal
