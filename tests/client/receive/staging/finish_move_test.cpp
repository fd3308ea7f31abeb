#include "client/receive/staging/finish_move.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

class FinishMove : public ::testing::Test {
  protected:
    void write(const fs::path& path, const std::string& text) {
        fs::create_directories((folder_ / path).parent_path());
        std::ofstream(folder_ / path) << text;
    }
    [[nodiscard]] std::string text(const fs::path& path) const { return read_file(folder_ / path, 100); }
    void finish(bool stopped = false) {
        finish_move({"set/a", "set/b/c", "set/d"}, folder_ / "from", folder_ / "to", [=] { return stopped; });
    }
    test::TemporaryFolder folder_;
};

TEST_F(FinishMove, MovesTheRest) {
    write("to/set/a", "a");
    write("from/set/b/c", "c");
    finish();
    EXPECT_EQ(text("to/set/a"), "a");
    EXPECT_EQ(text("to/set/b/c"), "c");
    EXPECT_FALSE(fs::exists(folder_ / "from/set"));
    EXPECT_TRUE(fs::exists(folder_ / "from"));
}

TEST_F(FinishMove, RemovesWhatWasCopiedAlready) {
    write("from/set/a", "a");
    write("to/set/a", "a");
    finish();
    EXPECT_EQ(text("to/set/a"), "a");
    EXPECT_FALSE(fs::exists(folder_ / "from/set"));
}

TEST_F(FinishMove, MovesBackWhereSomethingElseIsInTheWay) {
    write("to/set/a", "a");
    write("from/set/b/c", "c");
    write("to/set/b/c", "other");
    write("from/set/d", "d");
    EXPECT_THROW(finish(), Error);
    EXPECT_EQ(text("from/set/a"), "a");
    EXPECT_EQ(text("from/set/b/c"), "c");
    EXPECT_EQ(text("from/set/d"), "d");
    EXPECT_EQ(text("to/set/b/c"), "other");
}

TEST_F(FinishMove, LeavesTheRestForTheNextTimeWhenItIsStopped) {
    write("to/set/a", "a");
    write("from/set/b/c", "c");
    EXPECT_THROW(finish(true), Error);
    EXPECT_EQ(text("to/set/a"), "a");
    EXPECT_EQ(text("from/set/b/c"), "c");
}

}  // namespace
}  // namespace shoal::client
