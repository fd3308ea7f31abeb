#include "client/push/origin/host_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "client/swarm/slow_reason.hpp"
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
    lossy_connection.reset();
}

void HostStatus::note_login_of(const HostStatus& other, Clock::duration connect_timeout,
                               Clock::time_point now) {
    // Logins that begin together reach a shared step, such as the ssh agent, in any order. One that began
    // much later has overtaken this host, and must not keep it from timing out.
    if (state == HostState::kConnecting && other.progressed < progressed + connect_timeout / 4)
        passed_over = now;
}

void HostStatus::accepts_peers(std::uint16_t on_port, Clock::time_point now) {
    port = on_port;
    ready = now;
    if (!finished()) update({Progress::Step::kDownloading, 0, 0, 0, 0, {}}, now);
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

bool HostStatus::needs_tunnel(bool others_tunnelled, Clock::time_point now) const {
    // By then, a host without data and without a seed has tried direct connections in both directions.
    constexpr std::chrono::seconds kTunnelAfter{2};
    // The origin offers each peer only a few pieces at a time, so one tunnel would not fill its link.
    return progress.seeds == 0 && now - (others_tunnelled ? ready : progressed) >= kTunnelAfter;
}

std::optional<Failed> HostStatus::timed_out(const Timeouts& timeouts, Clock::time_point any_progressed,
                                            Clock::time_point now) const {
    if (state == HostState::kQueued || finished()) return std::nullopt;
    const bool connecting = state == HostState::kConnecting;
    const auto limit = connecting ? timeouts.connect : timeouts.progress;
    if (now - (connecting ? std::max(heard, passed_over) : heard) >= limit)
        return Failed{ExitCode::kNoPeer,
                      fmt::format("{} {}", launching() ? "did not start within" : "has not responded for",
                                  format_duration(limit))};
    // A host that waits may share its directory with any other.
    const Clock::time_point since =
        state == HostState::kWaiting ? any_progressed : std::max(progressed, passed_over);
    if (state < HostState::kChecking || now - since < limit) return std::nullopt;
    const std::string message =
        fmt::format("made no progress for {}: {}", format_duration(limit), activity(now));
    if (message.contains(kMtuAdvice)) return Failed{ExitCode::kNoPeer, message};
    if (progress.waits_for_disk)
        return Failed{ExitCode::kNoPeer, message + ": check the disk of the destination"};
    const bool cut_off = state == HostState::kDownloading && progress.seeds == 0;
    return Failed{ExitCode::kNoPeer,
                  message + (cut_off ? ": check that the firewalls allow TCP between the machines, on port " +
                                           std::to_string(port)
                                     : ": raise --timeout if the host is only slow")};
}

Failed HostStatus::explain(Failed reported) const {
    // The origin's heartbeats wait behind the lost packet.
    if (lossy_connection && reported.message.starts_with("the host gave up"))
        reported.message = "the host gave up: " + describe_packet_loss(*lossy_connection);
    return reported;
}

std::string HostStatus::activity(Clock::time_point now) const {
    using std::chrono::milliseconds;
    if (state >= HostState::kConnected && now - heard >= kSilentAfter)
        return "no response for " + format_duration(std::chrono::duration_cast<milliseconds>(now - heard));
    if (lossy_connection) return describe_packet_loss(*lossy_connection);
    if (progress.waits_for_disk && !finished()) return progress.reason;
    switch (state) {
        case HostState::kInstalling:
            return "installing shoal";
        case HostState::kConnected:
            return "waiting for the source to be hashed";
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
