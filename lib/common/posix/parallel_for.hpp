#pragma once

#include <cstddef>
#include <functional>

namespace shoal {

/// Calls `work` once for each index below `count`, on up to `threads` threads, and waits for all calls. The
/// threads are numbered from 0, which is the calling thread. After an exception no further call begins, and
/// the first exception is thrown here.
void parallel_for(std::size_t count, std::size_t threads,
                  const std::function<void(std::size_t index, std::size_t thread)>& work);

}  // namespace shoal
