#pragma once

#include <cstddef>

namespace shoal::tracker {

/// Asks the processor for that memory, and does not wait for it. Requests that are made together overlap.
/// @param size  1 at least
[[gnu::always_inline]] inline void prefetch_bytes(const void* first, std::size_t size) {
    constexpr std::size_t kCacheLine = 64;
    const char* const bytes = static_cast<const char*>(first);
    for (std::size_t at = 0; at < size; at += kCacheLine) __builtin_prefetch(bytes + at);
    __builtin_prefetch(bytes + size - 1);
    // g++ takes a function that only prefetches for one without effect, and drops the calls to it.
    asm volatile("");
}

}  // namespace shoal::tracker
