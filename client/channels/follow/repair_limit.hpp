#pragma once

#include <cstdint>

#include "channel/wave.hpp"

namespace shoal::daemon {

/// Limits how often the current release is restored. Each repair runs the switch hook, so a service that
/// writes into its release at every start would otherwise be restarted without end.
class RepairLimit {
  public:
    /// `now` is in seconds.
    [[nodiscard]] bool allows(const channel::ReleaseName& release, std::int64_t now) const {
        return recent(release, now) < kMaxRepairs;
    }
    void count(const channel::ReleaseName& release, std::int64_t now) {
        count_ = recent(release, now) + 1;
        release_ = release;
        last_ = now;
    }

  private:
    static constexpr int kMaxRepairs = 3;
    static constexpr std::int64_t kPause = 3600;

    [[nodiscard]] int recent(const channel::ReleaseName& release, std::int64_t now) const {
        return release == release_ && now - last_ < kPause ? count_ : 0;
    }

    channel::ReleaseName release_;
    std::int64_t last_ = 0;
    int count_ = 0;
};

}  // namespace shoal::daemon
