#include "hashing/content.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "hashing/bus_error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::hashing {
namespace {

TEST(ContentReader, NamesAFileThatIsTruncatedWhileItIsMapped) {
    constexpr std::size_t kSize = 200'000;
    // The last size ends inside the last page, which raises no signal.
    for (const std::size_t truncated : {std::size_t{0}, kSize / 2, kSize - 1}) {
        const shoal::test::TemporaryFolder directory;
        const std::string path = (directory / "file").string();
        std::ofstream(path) << std::string(kSize, 'x');
        const Content content({{path, kSize, false}});
        ReadPolicy policy;
        ContentReader reader(content, policy);
        reader.seek(0);
        std::vector<std::byte> copy(kSize);
        EXPECT_FALSE(reader.use_mapped(kSize, [&](const std::byte* data) {
            std::filesystem::resize_file(path, truncated);
            std::copy_n(data, kSize, copy.data());
        }));
        // A file system that cannot tell what is cached is never mapped.
        if (policy.cold) std::filesystem::resize_file(path, truncated);
        try {
            reader.read(copy.data(), kSize);
            ADD_FAILURE() << "no error";
        } catch (const Error& error) {
            EXPECT_NE(std::string(error.what()).find(path), std::string::npos) << error.what();
        }
    }
}

TEST(BusErrorDeathTest, EndsOnlyTheWorkButElsewhereTheProcess) {
    EXPECT_FALSE(run_until_bus_error([] { std::raise(SIGBUS); }));
    EXPECT_FALSE(run_until_bus_error([] { std::raise(SIGBUS); }));
    EXPECT_TRUE(run_until_bus_error([] {}));
    EXPECT_DEATH(std::raise(SIGBUS), "");
}

}  // namespace
}  // namespace shoal::hashing
