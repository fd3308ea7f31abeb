#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "channel/change.hpp"
#include "client/channels/publish/channel_state.hpp"

/// The decisions of `publish`, `rollout` and `rollback`, without I/O. docs/channels.md has the states.
/// Reports are not signed, so they only ever decide between releases that a signed head or change names.
namespace shoal::client {

struct ChangeRequest {
    channel::Change::Action action = channel::Change::Action::kPublish;
    std::optional<std::int64_t>
        release{};  ///< none: `publish` has new content, or `rollback` names no release
    bool staged = false;
    bool waits = true;
    bool retry = false;  ///< hosts that have rejected the release try it again
    channel::UnixSeconds now = 0;
};

struct ChangeStep {
    channel::Change change;  ///< For new content, the caller sets `desired` once it has signed the release.
    std::optional<channel::Wave> wave{};  ///< of the head; a rollout goes on from it
    bool sends = true;                    ///< false: the current head is the right one
    bool repeats = false;                 ///< an earlier job has begun this change
    bool decides =
        true;  ///< false: it only reports on the hosts, and neither returns them nor records an outcome
};

/// Throws Error (kUsage) if the channel has no such release.
ChangeStep plan_change(const ChannelState& state, const ChangeRequest& request);

/// The last release that the fleet has used successfully; none: there is none, or the trackers have lost it.
std::optional<channel::ReleaseName> stable_release(const ChannelState& state);

/// Returns the change as undone, or as failed if it is a rollback or has no previous release.
/// @param wave  in which the hosts have failed
channel::Change after_failure(channel::Change change, const channel::Wave& wave,
                              const std::vector<HostStatus>& failed);

}  // namespace shoal::client
