#pragma once

#include <chrono>
#include <optional>

namespace shoal::client {

/// Paces work that is repeated after an interval. The first check always finds it expired.
class IntervalTimer {
  public:
    using Clock = std::chrono::steady_clock;

    /// Starts the next interval if it returns true.
    bool expired(Clock::time_point now, Clock::duration interval) {
        if (last_ && now < *last_ + interval) return false;
        last_ = now;
        return true;
    }

  private:
    std::optional<Clock::time_point> last_;
};

}  // namespace shoal::client
