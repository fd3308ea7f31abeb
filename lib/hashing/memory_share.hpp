#pragma once

#include <algorithm>
#include <cstdint>

#include "common/posix/usable_memory.hpp"

namespace shoal::hashing {

/// Returns the bytes that each of so many threads may have in the page cache or in buffers at once. With
/// more, a small memory limit would evict pages before they are hashed, and they would be read twice.
inline std::uint64_t memory_share(std::uint64_t threads) {
    return usable_memory() / 4 / threads;
}

/// The same in pieces, but at least one.
inline std::uint64_t pieces_in_memory(std::uint64_t piece_size, std::uint64_t threads = 1) {
    return std::max<std::uint64_t>(memory_share(threads) / piece_size, 1);
}

}  // namespace shoal::hashing
