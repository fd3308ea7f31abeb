#include "common/posix/usable_memory.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

TEST(MemoryLimit, IsTheSmallestOnTheWayToTheGroup) {
    const test::TemporaryFolder root;
    const auto write = [&](const char* path, const char* text) {
        std::filesystem::create_directories((root / path).parent_path());
        std::ofstream(root / path) << text << '\n';
    };
    const auto limit = [&] { return memory_limit(root / "self", root.path()); };
    write("self", "0::/pod/job");
    write("pod/job/memory.max", "max");
    EXPECT_EQ(limit(), std::nullopt);
    write("pod/memory.max", "8000000000");
    EXPECT_EQ(limit(), 8'000'000'000U);
    write("pod/job/memory.high", "5000");
    EXPECT_EQ(limit(), 5000U);
    write("self", "3:cpu:/pod\n2:memory:/docker/not-mounted");
    write("memory/memory.limit_in_bytes", "7000");
    EXPECT_EQ(limit(), 7000U);
}

}  // namespace
}  // namespace shoal
