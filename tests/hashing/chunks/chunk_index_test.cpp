#include "hashing/chunks/chunk_index.hpp"

#include <gtest/gtest.h>

namespace shoal::chunks {
namespace {

ChunkIndex some_index() {
    ChunkIndex index;
    for (std::uint8_t number = 1; number < 4; ++number) {
        Chunk& chunk = index.chunks.emplace_back(Chunk{index.size(), 20'000U * number, {}});
        chunk.id.fill(number);
    }
    return index;
}

TEST(ChunkIndex, IsReadAsItWasWritten) {
    const ChunkIndex index = some_index();
    const std::string bytes = write_chunk_index(index);
    EXPECT_EQ(bytes.size(), 104U + 3 * 40);
    EXPECT_EQ(read_chunk_index(bytes), index);
    EXPECT_EQ(read_chunk_index(write_chunk_index({})), ChunkIndex());
}

TEST(ChunkIndex, IsNothingWhereItIsDamaged) {
    const std::string good = write_chunk_index(some_index());
    for (std::size_t size = 0; size < good.size(); ++size)
        EXPECT_FALSE(read_chunk_index(good.substr(0, size))) << size;
    EXPECT_FALSE(read_chunk_index(good + std::string(40, '\0')));
    for (const std::size_t at : {0U, 8U, 31U, 47U, 56U, 64U + 7, 64U + 3 * 40 + 1, 64U + 3 * 40 + 39}) {
        std::string bad = good;
        bad[at] = static_cast<char>(bad[at] ^ 0x7f);
        EXPECT_FALSE(read_chunk_index(bad)) << at;
    }
}

TEST(ChunkIndex, TellsHowMuchAnOlderVersionLacks) {
    const ChunkIndex older = some_index();
    ChunkIndex newer = older;
    EXPECT_EQ(new_bytes(newer, older), 0U);
    newer.chunks[1].id.fill(9);
    newer.chunks.push_back({newer.size(), 40'000, newer.chunks[1].id});  // the same again
    EXPECT_EQ(new_bytes(newer, older), 40'000U);
    newer.sizes.average *= 2;
    EXPECT_FALSE(new_bytes(newer, older));
}

TEST(ChunkIndex, StaysSmallForLargeContent) {
    EXPECT_EQ(sizes_for(200 << 20), ChunkSizes());
    for (const std::uint64_t gigabytes : {1U, 5U, 50U}) {
        const ChunkSizes sizes = sizes_for(gigabytes * 1'000'000'000);
        EXPECT_TRUE(Chunker::usable(sizes));
        EXPECT_LE(gigabytes * 1'000'000'000 / sizes.average * 40, 512U << 10);
        EXPECT_EQ(sizes.least * 4, sizes.average);
        EXPECT_EQ(sizes.average * 4, sizes.most);
    }
    EXPECT_TRUE(Chunker::usable(sizes_for(std::uint64_t{1} << 48)));
}

}  // namespace
}  // namespace shoal::chunks
