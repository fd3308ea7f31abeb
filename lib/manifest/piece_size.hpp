#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>

#include "manifest/create.hpp"

/// The piece size of content for which the user has named none: a push, a release or a mirror's blob.
namespace shoal::manifest {

/// The smallest and largest pieces that a route uses, in bytes.
struct PieceSizeRange {
    std::uint32_t min = 32U << 10;
    std::uint32_t max = 16U << 20;
};

/// Small pieces cost more messages, which pays only if a piece needs many hops.
constexpr PieceSizeRange piece_range_for(std::size_t hosts) {
    constexpr std::size_t kManyHosts = 64;
    return hosts < kManyHosts ? PieceSizeRange{.min = 128U << 10} : PieceSizeRange{};
}

/// A fan-out approaches the time of one copy only with many pieces, but each piece costs messages and 20
/// bytes of manifest. Content gets 512 to 1,024 pieces of 64 KiB to 5 MiB. Below 8 MiB they have 32 KiB,
/// above 320 GiB 8 MiB, and above 512 GiB 16 MiB. The range limits the result.
constexpr std::uint32_t piece_size_for(std::uint64_t bytes, PieceSizeRange range = {}) {
    constexpr std::uint64_t kWantedPieces = 512;
    constexpr std::uint64_t kManyPieces = 65536;
    const std::uint64_t smallest = bytes < (8U << 20) ? 32U << 10 : 64U << 10;
    std::uint64_t size =
        std::clamp<std::uint64_t>(std::bit_floor(bytes / kWantedPieces), smallest, kDefaultPieceSize);
    if (bytes > kManyPieces * size) size = std::bit_ceil((bytes - 1) / kManyPieces + 1);
    return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(size, range.min, range.max));
}

/// The same for the next version of content that had pieces of `last` bytes. Another size changes all hashes,
/// so `last` stays unless it is far too large, or is too small and gives more than 8,192 pieces.
constexpr std::uint32_t next_piece_size(std::uint64_t bytes, std::uint32_t last) {
    constexpr std::uint64_t kHarmlessPieces = 8192;
    const std::uint32_t size = piece_size_for(bytes);
    const bool too_small = last < size / 2 && bytes > kHarmlessPieces * last;
    return too_small || last > 4 * size ? size : last;
}

}  // namespace shoal::manifest
