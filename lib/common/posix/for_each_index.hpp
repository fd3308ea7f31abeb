#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <future>
#include <vector>

#include "common/posix/usable_cores.hpp"

namespace shoal {

/// Calls `work` for each index below `count`. It is meant for a few system calls for each file of a tree: a
/// short list is done in order on this thread, and a long one on several. An exception ends the work early,
/// and is thrown here.
/// @param step  called on this thread before each index that it takes itself
inline void for_each_index(std::size_t count, const std::function<void(std::size_t)>& work,
                           const std::function<void()>& step = nullptr) {
    constexpr std::size_t kBatch = 256;
    constexpr std::size_t kMinPerThread = 1024;
    constexpr int kMaxThreads = 8;
    std::atomic<std::size_t> next = 0;
    const auto run = [&](bool steps) {
        try {
            for (std::size_t first = next.fetch_add(kBatch); first < count; first = next.fetch_add(kBatch)) {
                for (std::size_t index = first; index < std::min(count, first + kBatch); ++index) {
                    if (steps) step();
                    work(index);
                }
            }
        } catch (...) {
            next = count;
            throw;
        }
    };
    std::size_t threads = count / kMinPerThread;
    if (threads > 1)
        threads = std::min(threads, static_cast<std::size_t>(std::min(usable_cores(), kMaxThreads)));
    std::vector<std::future<void>> others;
    // With this policy, a thread that cannot be started is no error.
    while (others.size() + 1 < threads)
        others.push_back(std::async(std::launch::async | std::launch::deferred, run, false));
    run(step != nullptr);
    for (std::future<void>& other : others) other.get();
}

}  // namespace shoal
