// EVP cannot start from a chaining state, which is what a lane kernel is handed; these functions can.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "hashing/lane_kernel.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <vector>

#ifdef SHOAL_X86_KERNELS
#include "hashing/x86_kernels.hpp"
#endif

namespace shoal::hashing {
namespace {

void compress_sha1_openssl(std::uint32_t* states, const std::byte* const* data, std::size_t blocks) {
    SHA_CTX context{};
    SHA1_Init(&context);
    context.h0 = states[0];
    context.h1 = states[1];
    context.h2 = states[2];
    context.h3 = states[3];
    context.h4 = states[4];
    SHA1_Update(&context, data[0], blocks * kCompressBytes);
    states[0] = context.h0;
    states[1] = context.h1;
    states[2] = context.h2;
    states[3] = context.h3;
    states[4] = context.h4;
}

void compress_sha256_openssl(std::uint32_t* states, const std::byte* const* data, std::size_t blocks) {
    SHA256_CTX context{};
    SHA256_Init(&context);
    std::copy_n(states, 8, context.h);
    SHA256_Update(&context, data[0], blocks * kCompressBytes);
    std::copy_n(context.h, 8, states);
}

#ifdef SHOAL_X86_KERNELS
bool has_sha_instructions() {
    return __builtin_cpu_supports("sha") && __builtin_cpu_supports("sse4.1");
}

bool has_avx512() {
    return __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512bw") &&
           __builtin_cpu_supports("avx512vl");
}
#endif

std::vector<LaneKernel> detect(Algorithm algorithm) {
    const bool sha1 = algorithm == Algorithm::kSha1;
    std::vector<LaneKernel> kernels{
        {"openssl", algorithm, 1, sha1 ? compress_sha1_openssl : compress_sha256_openssl}};
#ifdef SHOAL_X86_KERNELS
    if (has_sha_instructions()) {
        kernels.push_back({"sha-ni", algorithm, 2, sha1 ? compress_sha1_ni<2> : compress_sha256_ni<2>});
        kernels.push_back({"sha-ni", algorithm, 4, sha1 ? compress_sha1_ni<4> : compress_sha256_ni<4>});
    }
    // These also ask whether the operating system saves the wide registers.
    if (__builtin_cpu_supports("avx2")) {
        kernels.push_back({"avx2", algorithm, kAvx2Lanes, sha1 ? compress_sha1_avx2 : compress_sha256_avx2});
    }
    if (has_avx512()) {
        // More execution units take the shorter vectors, so a few pieces are done sooner.
        if (sha1) kernels.push_back({"avx512", algorithm, kAvx2Lanes, compress_sha1_avx512vl});
        kernels.push_back(
            {"avx512", algorithm, kAvx512Lanes, sha1 ? compress_sha1_avx512 : compress_sha256_avx512});
    }
#endif
    return kernels;
}

}  // namespace

const std::uint32_t* initial_state(Algorithm algorithm) {
    static constexpr std::uint32_t kSha1[] = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0};
    static constexpr std::uint32_t kSha256[] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                                0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
    return algorithm == Algorithm::kSha1 ? kSha1 : kSha256;
}

std::span<const LaneKernel> usable_kernels(Algorithm algorithm) {
    static const std::vector<LaneKernel> sha1 = detect(Algorithm::kSha1);
    static const std::vector<LaneKernel> sha256 = detect(Algorithm::kSha256);
    return algorithm == Algorithm::kSha1 ? sha1 : sha256;
}

const LaneKernel& portable_kernel(Algorithm algorithm) {
    return usable_kernels(algorithm).front();
}

std::optional<Sha512Kernel> sha512_kernel() {
#ifdef SHOAL_X86_KERNELS
    if (has_avx512()) return Sha512Kernel{kAvx512Lanes / 2, compress_sha512_avx512};
    if (__builtin_cpu_supports("avx2")) return Sha512Kernel{kAvx2Lanes / 2, compress_sha512_avx2};
#endif
    return std::nullopt;
}

}  // namespace shoal::hashing
