#include "hashing/chunks/chunk_ids.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <numeric>

#include "hashing/vector_sha512.hpp"
#include "tests/hashing/reference_hash.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::chunks {
namespace {

/// The width of AVX-512, which the compiler imitates on any processor.
struct EightLanes {
    using Vector = std::uint64_t __attribute__((vector_size(64)));
};

TEST(ChunkIds, AreThoseOfOpenSslForEveryKernelAndPadding) {
    const std::vector<std::byte> data = hashing::test::random_bytes(100'000, 1);
    const shoal::test::TemporaryFolder folder;
    std::ofstream(folder / "data", std::ios::binary)
        .write(reinterpret_cast<const char*>(data.data()), static_cast<std::streamsize>(data.size()));
    const hashing::Content content({{(folder / "data").string(), data.size(), false}});
    std::vector<hashing::Sha512Kernel> kernels{
        {8, [](std::uint64_t* states, const std::byte* const* lanes, std::size_t blocks) {
             hashing::VectorSha512<EightLanes>::compress(states, lanes, blocks);
         }}};
    if (const auto native = hashing::sha512_kernel()) kernels.push_back(*native);

    for (const hashing::Sha512Kernel& kernel : kernels) {
        std::vector<Chunk> chunks;
        for (const std::uint64_t around : {130U, 32U << 10, 64U << 10})
            for (std::uint64_t size = around - 129; size < around + 2; ++size)
                chunks.push_back({size % 1000, size, {}});
        std::vector<std::size_t> all_but_first(chunks.size() - 1);
        std::iota(all_but_first.begin(), all_but_first.end(), 1);
        hashing::ReadPolicy policy;
        set_ids(chunks, all_but_first, content, policy, kernel);
        EXPECT_EQ(chunks.front().id, ChunkId{});
        for (const Chunk& chunk : std::span(chunks).subspan(1))
            ASSERT_EQ(chunk.id, id_of(std::span(data).subspan(chunk.offset, chunk.size)))
                << kernel.lanes << " lanes, " << chunk.size << " bytes";
    }
}

}  // namespace
}  // namespace shoal::chunks
