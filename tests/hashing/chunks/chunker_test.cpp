#include "hashing/chunks/chunker.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <limits>

#include "tests/hashing/reference_hash.hpp"

namespace shoal::chunks {
namespace {

using hashing::test::random_bytes;

TEST(Chunker, CutsWhereTheHashOfTheLastBytesSaysSo) {
    const std::vector<std::byte> data = random_bytes(1 << 20, 1);
    const Chunker chunker{ChunkSizes{}};
    const std::size_t first = chunker.cut(data);
    ASSERT_GT(first, ChunkSizes{}.least);
    ASSERT_LT(first, ChunkSizes{}.most);
    // Whatever comes before the window, as long as it is not too long or too short.
    const std::size_t off = 5000;
    EXPECT_EQ(chunker.cut(std::span(data).subspan(off)), first - off);
}

TEST(Chunker, KeepsToTheLimits) {
    const std::vector<std::byte> zeros(1 << 20);
    const ChunkSizes sizes;
    const Chunker chunker{sizes};
    EXPECT_EQ(chunker.cut(zeros), sizes.most) << "their hash is no end";
    EXPECT_EQ(chunker.cut(std::span(zeros).first(100)), 100U);
    EXPECT_EQ(chunker.cut({}), 0U);
    const std::vector<std::byte> data = random_bytes(32 << 20, 2);
    std::size_t chunks = 0;
    for (std::size_t at = 0; at < data.size(); ++chunks) {
        const std::size_t size = chunker.cut(std::span(data).subspan(at));
        EXPECT_LE(size, sizes.most);
        at += size;
        EXPECT_TRUE(at == data.size() || size >= sizes.least) << size;
    }
    EXPECT_NEAR(static_cast<double>(data.size() / chunks), static_cast<double>(sizes.average), 8000);
}

TEST(Chunker, RefusesSizesThatNobodyShouldTakeIntoMemory) {
    EXPECT_TRUE(Chunker::usable({}));
    EXPECT_FALSE(Chunker::usable({0, 0, 0}));
    EXPECT_FALSE(Chunker::usable({48, 64, 256}));
    EXPECT_FALSE(Chunker::usable({1000, 500, 2000}));
    EXPECT_FALSE(Chunker::usable({1000, 2000, std::numeric_limits<std::uint64_t>::max()}));
}

}  // namespace
}  // namespace shoal::chunks
