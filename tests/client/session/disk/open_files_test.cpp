#include "client/session/disk/open_files.hpp"

#include <gtest/gtest.h>

namespace shoal::client::disk {
namespace {

TEST(OpenFiles, ClosesAllButTheLastIdleFiles) {
    constexpr int kFiles = 100;
    OpenFiles files;
    const auto count_open = [&] {
        int open = 0;
        for (int index = 0; index < kFiles; ++index) open += files.find(&files, index, false) ? 1 : 0;
        return open;
    };
    for (int index = 0; index < kFiles; ++index) ASSERT_TRUE(files.open(&files, index, "/dev/null"));
    files.close_idle();
    EXPECT_EQ(count_open(), kFiles) << "they have just been opened";

    files.close_idle();
    for (int index = 0; index < 40; ++index) files.find(&files, index, false);
    files.close_idle();
    EXPECT_EQ(count_open(), 40);

    files.close_idle();
    files.close_idle();
    EXPECT_FALSE(files.has_many());
    EXPECT_EQ(count_open(), static_cast<int>(OpenFiles::kKeptIdle));
    EXPECT_TRUE(files.find(&files, 39, false));
}

}  // namespace
}  // namespace shoal::client::disk
