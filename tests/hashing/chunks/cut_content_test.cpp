#include "hashing/chunks/cut_content.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "common/base/error.hpp"
#include "tests/hashing/reference_hash.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::chunks {
namespace {

using hashing::test::random_bytes;

class CutContent : public testing::Test {
  protected:
    hashing::ContentFile file(const std::string& name, std::span<const std::byte> bytes) {
        const std::filesystem::path path = folder_ / name;
        std::ofstream(path, std::ios::binary)
            .write(reinterpret_cast<const char*>(bytes.data()), static_cast<std::streamsize>(bytes.size()));
        return {path.string(), bytes.size(), false};
    }
    static std::vector<Chunk> cut(const hashing::Content& content, unsigned threads = 2) {
        CutOptions options;
        options.threads = threads;
        return cut_content(content, options, nullptr);
    }
    static std::vector<ChunkId> ids(const std::vector<Chunk>& chunks) {
        std::vector<ChunkId> ids;
        for (const Chunk& chunk : chunks) ids.push_back(chunk.id);
        return ids;
    }

    shoal::test::TemporaryFolder folder_;
};

TEST_F(CutContent, IsTheSameForAnyNumberOfThreads) {
    // More than two sections; in one of them nothing but the limit ends a chunk.
    std::vector<std::byte> data = random_bytes(130 << 20, 3);
    std::fill(data.begin() + (60 << 20), data.begin() + (70 << 20), std::byte{0});
    const hashing::Content content({file("one", data)});
    std::vector<Chunk> expected;
    const Chunker chunker{ChunkSizes{}};
    for (std::size_t at = 0; at < data.size(); at += expected.back().size) {
        const std::size_t size = chunker.cut(std::span(data).subspan(at));
        expected.push_back({at, size, id_of(std::span(data).subspan(at, size))});
    }
    EXPECT_EQ(cut(content, 1), expected);
    EXPECT_EQ(cut(content, 3), expected);
}

TEST_F(CutContent, GivesHolesTheChunksOfWrittenZeros) {
    constexpr std::size_t kDataAt = 3 << 20;
    const std::vector<std::byte> some = random_bytes(300'000, 7);
    std::vector<std::byte> data(9'000'001);
    std::ranges::copy(some, data.begin() + kDataAt);
    const hashing::ContentFile sparse{folder_ / "sparse", data.size()};
    std::ofstream(sparse.path, std::ios::binary)
        .seekp(kDataAt)
        .write(reinterpret_cast<const char*>(some.data()), static_cast<std::streamsize>(some.size()));
    std::filesystem::resize_file(sparse.path, sparse.size);
    const hashing::ContentFile written = file("written", data);
    EXPECT_EQ(cut(hashing::Content({sparse, written, sparse})),
              cut(hashing::Content({written, written, written})));
}

TEST_F(CutContent, GivesALargeFileTheSameChunksWhereverItLies) {
    const hashing::ContentFile large = file("large", random_bytes(1 << 20, 4));
    const hashing::ContentFile small = file("small", random_bytes(1000, 5));
    const std::vector<ChunkId> alone = ids(cut(hashing::Content({large})));
    std::vector<ChunkId> after = ids(cut(hashing::Content({small, large, small, small})));
    ASSERT_EQ(after.size(), alone.size() + 2) << "small files share chunks";
    EXPECT_TRUE(std::equal(alone.begin(), alone.end(), after.begin() + 1));
}

TEST_F(CutContent, TellsOnlyTheIdsThatAreWanted) {
    const hashing::Content content({file("one", random_bytes(1 << 20, 6))});
    const std::vector<Chunk> all = cut(content);
    CutOptions options;
    options.wants = [&](std::uint64_t size) { return size == all[2].size; };
    const std::vector<Chunk> some = cut_content(content, options, nullptr);
    ASSERT_EQ(some.size(), all.size());
    EXPECT_EQ(some[2], all[2]);
    EXPECT_EQ(some[1].id, ChunkId());
}

TEST_F(CutContent, EndsWithWhatGoesWrong) {
    const hashing::ContentFile one = file("one", random_bytes(1 << 20, 7));
    std::filesystem::resize_file(one.path, 1000);
    EXPECT_THROW(cut(hashing::Content({one})), Error);
    EXPECT_TRUE(cut(hashing::Content({})).empty());
}

}  // namespace
}  // namespace shoal::chunks
