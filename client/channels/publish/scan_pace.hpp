#pragma once

#include <algorithm>
#include <chrono>

namespace shoal::client {

/// Decides when a watched directory is scanned. Scans of a large tree take a twentieth of a core, and up to a
/// quarter while changes are due.
class ScanPace {
  public:
    using Clock = std::chrono::steady_clock;
    using Millis = std::chrono::milliseconds;

    explicit ScanPace(Millis settle_time) : interval_(std::clamp(settle_time / 8, Millis(25), Millis(250))) {}

    /// The estimate rises slowly, because a few slow scans only show that the machine is busy.
    void record(Clock::duration took) {
        scan_time_ = std::min(std::chrono::duration_cast<Millis>(took), scan_time_ * 5 / 4 + Millis(1));
    }

    /// Returns the start of the scan after the one that began at `start`.
    /// @param due  when the next change may settle
    [[nodiscard]] Clock::time_point next(Clock::time_point start, bool failed, Clock::time_point due) const {
        const Millis pause = failed ? Millis(1000) : std::max(interval_, 20 * scan_time_);
        return std::min(start + pause, std::max(due, start + 4 * scan_time_));
    }

  private:
    Millis interval_;
    Millis scan_time_{};
};

}  // namespace shoal::client
