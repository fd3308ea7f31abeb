#pragma once

#include <cstdint>

#include "channel/wave.hpp"

namespace shoal::daemon {

/// Limits how often the current release is restored. Each repair runs the switch hook, so a service that
/// writes into its release at every start would otherwise be restarted without end.
class RepairLimit {
  public:
    /// Counts a repair of `release`, or returns false if it has to wait. `now` is in seconds.
    bool take(const channel::ReleaseName& release, std::int64_t now) {
        if (release != release_ || now - last_ >= kPause) *this = {};
        exhausted_ = count_ >= kMaxRepairs;
        if (exhausted_) return false;
        release_ = release;
        last_ = now;
        ++count_;
        return true;
    }

    /// Tells whether the last repair of `release` was refused.
    [[nodiscard]] bool holds_back(const channel::ReleaseName& release) const {
        return exhausted_ && release == release_;
    }

  private:
    static constexpr int kMaxRepairs = 3;
    static constexpr std::int64_t kPause = 3600;

    channel::ReleaseName release_;
    std::int64_t last_ = 0;
    int count_ = 0;
    bool exhausted_ = false;
};

}  // namespace shoal::daemon
