#include "client/push/origin/host_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/text/units.hpp"

namespace shoal::client::push {

std::string_view name_of(HostState state) {
    constexpr std::array<std::string_view, 9> kNames{"queued",      "connecting", "installing",
                                                     "connected",   "checking",   "waiting",
                                                     "downloading", "done",       "failed"};
    return kNames.at(static_cast<std::size_t>(state));
}

void HostStatus::enter(HostState next, Clock::time_point now) {
    state = next;
    heard = progressed = now;
}

void HostStatus::update(Progress next, Clock::time_point now) {
    const HostState reported = next.step == Progress::Step::kDownloading ? HostState::kDownloading
                               : next.step == Progress::Step::kWaiting   ? HostState::kWaiting
                                                                         : HostState::kChecking;
    // While it downloads, damaged pieces make the bytes fall and rise again, which is not progress.
    if (reported == HostState::kDownloading && state == reported)
        next.bytes_done = std::max(next.bytes_done, progress.bytes_done);
    if (reported != state || next.bytes_done != progress.bytes_done) enter(reported, now);
    if (next.delivering > 0) next.downloaded = progress.downloaded;
    constexpr std::chrono::seconds kTimeToConnect{2};
    waited = waited || reported == HostState::kWaiting;
    if (reported == HostState::kDownloading) had_time_to_share = !waited && now - ready >= kTimeToConnect;
    if (reported == HostState::kDownloading && next.downloaded > 0)
        rate.add(now, next.bytes_done);
    else
        rate = RateMeter();
    if (next.pause_ms > 0) heard = now + std::chrono::milliseconds(next.pause_ms);
    progress = std::move(next);
}

std::optional<Failed> HostStatus::timed_out(const Timeouts& timeouts, Clock::time_point any_progressed,
                                            Clock::time_point now) const {
    if (state == HostState::kQueued || finished()) return std::nullopt;
    const auto limit = state == HostState::kConnecting ? timeouts.connect : timeouts.progress;
    if (now - heard >= limit)
        return Failed{ExitCode::kNoPeer,
                      fmt::format("{} {}", launching() ? "did not start within" : "has not responded for",
                                  format_duration(limit))};
    // A host that waits may share its directory with any other.
    const Clock::time_point since =
        state == HostState::kWaiting ? any_progressed : std::max(progressed, passed_over);
    if (state < HostState::kChecking || now - since < limit) return std::nullopt;
    const bool cut_off = state == HostState::kDownloading && progress.seeds == 0;
    return Failed{
        ExitCode::kNoPeer,
        fmt::format("made no progress for {}: {}{}", format_duration(limit), activity(now),
                    cut_off ? ": check that the firewalls allow TCP between the machines, on port " +
                                  std::to_string(port)
                            : ": raise --timeout if the host is only slow")};
}

std::string HostStatus::activity(Clock::time_point now) const {
    using std::chrono::milliseconds;
    if (state >= HostState::kConnected && now - heard >= kSilentAfter)
        return "no response for " + format_duration(std::chrono::duration_cast<milliseconds>(now - heard));
    switch (state) {
        case HostState::kInstalling:
            return "installing shoal";
        case HostState::kConnected:
            return in_second_round ? "waiting for the other hosts, because only some use TLS"
                                   : "waiting for the source to be hashed";
        case HostState::kChecking:
            return progress.delivering > 0 ? "moving the files into place" : "checking existing files";
        case HostState::kWaiting:
            return "waiting for another download into the same directory";
        case HostState::kDownloading:
            return progress.reason.empty()
                       ? "downloading from " + count_of(static_cast<std::uint64_t>(progress.peers), "peer")
                       : progress.reason;
        default:
            return std::string(name_of(state));
    }
}

}  // namespace shoal::client::push
