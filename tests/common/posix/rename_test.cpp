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

TEST(Rename, InStepsPutsTheOldContentBackWhereTheNewCannotMove) {
    const test::TemporaryFolder folder;
    write_file_atomically(folder / "place", "old", Overwrite::kNo);
    EXPECT_EQ(replace_in_steps(folder / "missing", folder / "place", folder / "discarded"), ENOENT);
    EXPECT_EQ(read_file(folder / "place", 3), "old");
}

TEST(Rename, InStepsClearsWhatAnEarlierReplacementDiscarded) {
    const test::TemporaryFolder folder;
    std::filesystem::create_directories(folder / "discarded/earlier");
    write_file_atomically(folder / "new", "new", Overwrite::kNo);
    write_file_atomically(folder / "place", "old", Overwrite::kNo);
    EXPECT_EQ(replace_in_steps(folder / "new", folder / "place", folder / "discarded"), 0);
    EXPECT_EQ(read_file(folder / "place", 3), "new");
    EXPECT_EQ(read_file(folder / "discarded", 3), "old");
}

}  // namespace
}  // namespace shoal
