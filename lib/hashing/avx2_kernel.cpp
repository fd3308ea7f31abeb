// Compiled with -mavx2; called only where the processor has it.
#include "hashing/vector_sha.hpp"
#include "hashing/vector_sha512.hpp"
#include "hashing/words8.hpp"
#include "hashing/x86_kernels.hpp"

namespace shoal::hashing {
namespace {

struct LongWords4 {
    using Vector = std::uint64_t __attribute__((vector_size(32)));
};

}  // namespace

void compress_sha1_avx2(std::uint32_t* states, const std::byte* const* data, std::size_t blocks) {
    sha1_compress<Words8<false>>(states, data, blocks);
}

void compress_sha256_avx2(std::uint32_t* states, const std::byte* const* data, std::size_t blocks) {
    sha256_compress<Words8<false>>(states, data, blocks);
}

void compress_sha512_avx2(std::uint64_t* states, const std::byte* const* data, std::size_t blocks) {
    VectorSha512<LongWords4>::compress(states, data, blocks);
}

}  // namespace shoal::hashing
