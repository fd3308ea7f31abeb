#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

#include "common/posix/parallel_for.hpp"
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
    std::size_t threads = count / kMinPerThread;
    if (threads > 1)
        threads = std::min(threads, static_cast<std::size_t>(std::min(usable_cores(), kMaxThreads)));
    parallel_for((count + kBatch - 1) / kBatch, threads, [&](std::size_t batch, std::size_t thread) {
        for (std::size_t index = batch * kBatch; index < std::min(count, (batch + 1) * kBatch); ++index) {
            if (thread == 0 && step) step();
            work(index);
        }
    });
}

}  // namespace shoal
