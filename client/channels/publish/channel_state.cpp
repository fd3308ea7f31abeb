#include "client/channels/publish/channel_state.hpp"

#include <algorithm>
#include <chrono>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

/// Reports are not signed, so they can only make a publisher skip numbers, and at most this many. They matter
/// until the tracker has recovered a signed head.
constexpr std::int64_t kMaxReportedLead = 1000;

}  // namespace

channel::UsedNumbers ChannelState::used_numbers() const {
    channel::UsedNumbers used = history.used;
    if (current) {
        const channel::Head& head = current->said.head.head;
        // A head that was signed here together with its release names the highest one.
        if (current->at_trackers || current->said.release)
            used.add(head.release, head.sequence);
        else
            used.add_after_gap(head.release, head.sequence);
        used.add(current->replaced.release, current->replaced.sequence);
    }
    const channel::UsedNumbers verified = used;
    for (const HostStatus& host : hosts)
        if (host.newest - kMaxReportedLead <= verified.release &&
            host.sequence - kMaxReportedLead <= verified.sequence)
            used.add_after_gap(host.newest, host.sequence);
    // UsedNumbers does not remember very high values, but those of the present keys always count.
    used.sequence = std::max(used.sequence, history.sequence);
    for (const channel::ReleaseName& kept : history.releases)
        used.release = std::max(used.release, kept.number);
    if (!current) return used;
    const channel::Head& head = current->said.head.head;
    return {std::max(used.release, head.release), std::max(used.sequence, head.sequence)};
}

std::int64_t ChannelState::next_release() const {
    return used_numbers().release + 1;
}

std::int64_t ChannelState::next_sequence() const {
    const channel::UsedNumbers used = used_numbers();
    return std::max(used.sequence + 1, used.release);
}

std::int64_t ChannelState::sequence_for_next_release() const {
    std::int64_t last = current ? current->said.head.head.release : 0;
    for (const channel::ReleaseName& kept : history.releases) last = std::max(last, kept.number);
    const channel::UsedNumbers used = used_numbers();
    return std::max(used.sequence + (used.release - last), used.release) + 1;
}

bool ChannelState::is_superseded() const {
    if (!current) return false;
    const channel::Head& head = current->said.head.head;
    return std::ranges::any_of(hosts, [&](const HostStatus& host) {
        return !host.is_silent() && host.sequence >= head.sequence && !host.reports_on(head.newest());
    });
}

ChannelState read_state(const ChannelControl& control, const StopSignal& stop, const Warn& warn) {
    using Clock = std::chrono::steady_clock;
    const Clock::time_point until = Clock::now() + std::chrono::seconds(30);
    for (bool first = true;; first = false) {
        ChannelState state{control.current(), control.history(), control.hosts()};
        state.pinned = std::erase_if(state.hosts, std::mem_fn(&HostStatus::pinned));
        // A follower's report may have brought a later head while this was read.
        const bool outdated = state.current && state.current->at_trackers &&
                              state.history.sequence > state.current->said.head.head.sequence;
        if (!state.history.awaits_reports && outdated) state.current = control.current();
        if (!state.history.awaits_reports || Clock::now() >= until) return state;
        if (first) warn("a tracker has just started: waiting for the followers to confirm its state");
        // The head comes with its whole manifest, so only the status is polled.
        do {
            if (stop.wait_for(std::chrono::milliseconds(500)))
                throw Error(ExitCode::kInterrupted, control.root().name, "interrupted",
                            "nothing was changed");
        } while (Clock::now() < until && control.history().awaits_reports);
    }
}

}  // namespace shoal::client
