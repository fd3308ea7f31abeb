#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "channel/reports.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// Makes a follower's reports, and measures how long each phase of a release takes.
class FollowerReports {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// Call it whenever the view may have changed.
    /// @param slow  what limits its download
    void observe(const FollowView& view, const SlowView& slow, Time now);
    /// Leaves out the host's identity and the head.
    [[nodiscard]] channel::FollowerReport report(const FollowView& view) const;

  private:
    using Phase = std::optional<double> channel::PhaseSeconds::*;

    std::optional<std::string> digest_;  ///< of the release that is timed; none: before the first call
    bool is_timing_ = false;             ///< false: it has been healthy, or began before the daemon's start
    Phase phase_ = nullptr;              ///< null: it waits for its wave, or has failed
    Time observed_at_{};
    channel::PhaseSeconds seconds_;
    SlowView slow_;
    struct Limit {
        double seconds = 0;
        std::string why;
    };
    std::map<std::string, Limit> limits_;  ///< by cause, which is empty while nothing limits the download
};

}  // namespace shoal::daemon
