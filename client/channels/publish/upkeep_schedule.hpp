#pragma once

#include <algorithm>
#include <chrono>

#include "client/channels/publish/interval_timer.hpp"

namespace shoal::client {

/// Decides when a watcher checks the channel's root, and when it checks the head in order to renew or resend
/// it. A function that returns true expects the check to follow.
class UpkeepSchedule {
  public:
    using Clock = IntervalTimer::Clock;

    /// @param has_problem  a new root or registration may solve it
    bool root_due(Clock::time_point now, bool has_problem) {
        return root_timer_.expired(now, has_problem ? kRecheck : std::chrono::seconds(10));
    }
    /// The check is repeated soon unless head_confirmed() follows.
    bool head_due(Clock::time_point now) {
        if (!head_timer_.expired(now, head_interval_)) return false;
        head_interval_ = kRecheck;
        return true;
    }

    /// The trackers lack no head that was signed here.
    void head_confirmed(std::chrono::milliseconds lifetime) {
        head_interval_ = std::min<Clock::duration>(lifetime / 8, std::chrono::minutes(1));
    }
    /// The trackers may have missed the new release.
    void released() { head_interval_ = std::min<Clock::duration>(head_interval_, kRecheck); }
    /// A tracker that had lost the channel needs the head at once.
    void registered() { head_interval_ = {}; }

  private:
    static constexpr std::chrono::seconds kRecheck{3};

    IntervalTimer root_timer_;
    IntervalTimer head_timer_;
    Clock::duration head_interval_{};
};

}  // namespace shoal::client
