#pragma once

#include <optional>
#include <vector>

#include "client/push/origin/host_status.hpp"

namespace shoal::client::push {

/// Decides when the hosts of a push get a heartbeat, and when one has timed out. A delay of the source or of
/// other hosts does not count against a host. This class does no I/O.
class HostTimers {
  public:
    struct SourceState {
        bool reading = false;     ///< hosts that download a draft may be waiting for it
        bool rechecking = false;  ///< it is not served meanwhile
        bool stalled = false;
    };

    explicit HostTimers(const Timeouts& timeouts) : timeouts_(timeouts) {}

    /// Call it regularly, before timed_out().
    void observe(const SourceState& source, std::vector<HostStatus>& hosts, Clock::time_point now);
    /// The host has reported its progress or its result.
    void note_progress(const HostStatus& host);
    /// The host has to wait for its turn at the origin, which is no fault while others make progress.
    void pass_over(HostStatus& host) const { host.passed_over = any_progressed_; }

    /// Returns true once for each heartbeat.
    bool heartbeat_is_due(Clock::time_point now);
    [[nodiscard]] std::optional<Failed> timed_out(const HostStatus& host, Clock::time_point now) const;

  private:
    const Timeouts timeouts_;
    Clock::time_point any_progressed_{};
    Clock::time_point excused_until_{};  ///< downloading hosts need make no progress until then
    Clock::time_point next_heartbeat_{};
};

}  // namespace shoal::client::push
