#pragma once

#include <cstddef>
#include <span>

namespace shoal::tracker {

/// Memory that is about to be read. It may be freed meanwhile: a prefetch never faults.
using Memory = std::span<const std::byte>;

template <class Object>
Memory memory_of(const Object& object) {
    return std::as_bytes(std::span(&object, 1));
}

/// Asks the processor for that memory. Requests that follow each other closely overlap their waits.
inline void prefetch(Memory memory) {
    constexpr std::size_t kCacheLine = 64;
    if (memory.empty()) return;
    for (std::size_t at = 0; at < memory.size(); at += kCacheLine) __builtin_prefetch(memory.data() + at);
    __builtin_prefetch(memory.data() + memory.size() - 1);
    // g++ takes a function that only prefetches for one without effect, and drops the calls to it.
    asm volatile("");
}

}  // namespace shoal::tracker
