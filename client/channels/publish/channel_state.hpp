#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "client/channels/publish/publisher.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

/// What a command knows about a channel before it signs anything.
struct ChannelState {
    std::optional<CurrentHead> current;
    ChannelTrackers::History history;
    std::vector<HostStatus> hosts;
    std::size_t pinned = 0;  ///< further hosts, which no change reaches

    /// These two are higher than any that the trackers, this host or the followers know.
    [[nodiscard]] std::int64_t next_release() const;
    [[nodiscard]] std::int64_t next_sequence() const;
    /// For the head of next_release(). It skips a sequence for each skipped number: see UsedNumbers.
    [[nodiscard]] std::int64_t sequence_for_next_release() const;

    /// Whether a host has a head that is not older than the current one, and names another release.
    [[nodiscard]] bool is_superseded() const;

  private:
    [[nodiscard]] channel::UsedNumbers used_numbers() const;
};

/// Waits some seconds if a tracker has just started and has not heard from a follower yet. Throws Error.
ChannelState read_state(const ChannelControl& control, const StopSignal& stop, const Warn& warn);

}  // namespace shoal::client
