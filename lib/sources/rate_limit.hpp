#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "common/base/mutex.hpp"

namespace shoal::sources {

/// Limits the combined rate of several downloads. For any thread.
class RateLimit {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param bytes_per_second  0 removes the limit. A change ends the current waits.
    void set_rate(std::uint64_t bytes_per_second);
    /// Counts bytes that have arrived, and returns when their download may read on.
    Time count(std::uint64_t bytes, Time now);
    /// Counts them, and waits until that time or until `stopped` returns true.
    void wait(std::uint64_t bytes, const std::function<bool()>& stopped);

  private:
    Mutex mutex_;
    Condition changed_;
    std::uint64_t rate_ SHOAL_GUARDED_BY(mutex_) = 0;
    Time due_ SHOAL_GUARDED_BY(mutex_);  ///< when the rate allows all bytes that were counted
};

}  // namespace shoal::sources
