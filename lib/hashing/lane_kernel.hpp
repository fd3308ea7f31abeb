#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "hashing/algorithm.hpp"

namespace shoal::hashing {

/// The compression function over several independent messages side by side.
struct LaneKernel {
    std::string_view name;  ///< "openssl", "sha-ni", "avx2", "avx512"
    Algorithm algorithm;
    unsigned lanes;
    /// Adds `blocks` times 64 bytes of each lane. Word w of lane l is states[w * lanes + l]; lane l reads
    /// from data[l]. Two lanes may read the same memory.
    void (*compress)(std::uint32_t* states, const std::byte* const* data, std::size_t blocks);
};

inline constexpr unsigned kMaxLanes = 16;

/// The kernels that this processor runs, the portable one first. Never empty.
std::span<const LaneKernel> usable_kernels(Algorithm algorithm);

/// The portable kernel: OpenSSL, which itself uses the processor's SHA instructions where there are any.
const LaneKernel& portable_kernel(Algorithm algorithm);

/// As LaneKernel, with words of 64 bits and blocks of 128 bytes.
struct Sha512Kernel {
    unsigned lanes;
    void (*compress)(std::uint64_t* states, const std::byte* const* data, std::size_t blocks);
};

/// Returns the widest that this processor runs, or nothing if none is faster than OpenSSL.
std::optional<Sha512Kernel> sha512_kernel();

}  // namespace shoal::hashing
