#include "client/push/origin/host_timers.hpp"

#include <algorithm>

namespace shoal::client::push {

void HostTimers::observe(const SourceState& source, std::vector<HostStatus>& hosts, Clock::time_point now) {
    if (source.reading || source.stalled) excused_until_ = now + timeouts_.progress;
    if (!source.rechecking && !source.stalled) return;
    any_progressed_ = now;
    for (HostStatus& host : hosts) host.progressed = now;
}

void HostTimers::note_progress(const HostStatus& host) {
    any_progressed_ = std::max(any_progressed_, host.progressed);
}

bool HostTimers::heartbeat_is_due(Clock::time_point now) {
    // An agent that has no Setup yet gives up after a minute.
    constexpr std::chrono::seconds kMaxHeartbeatGap{15};
    if (now < next_heartbeat_) return false;
    next_heartbeat_ = now + std::min<Clock::duration>(timeouts_.progress / 5, kMaxHeartbeatGap);
    return true;
}

std::optional<Failed> HostTimers::timed_out(const HostStatus& host, Clock::time_point now) const {
    if (host.state == HostState::kDownloading && now < excused_until_ &&
        now - host.heard < timeouts_.progress)
        return std::nullopt;
    return host.timed_out(timeouts_, any_progressed_, now);
}

}  // namespace shoal::client::push
