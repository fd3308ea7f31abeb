#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "client/channels/publish/fleet_wait.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

struct RollbackOptions : WaitLimits {
    std::optional<std::int64_t> release;  ///< none: the last one that the fleet used before the current one
    bool wait = false;
};

struct RolledBack {
    channel::Head head;
    std::int64_t from = 0;  ///< the release that was the current one; 0: a new root took it away
    bool already = false;   ///< an earlier job has sent this head
};

/// Makes an older release the current one. Throws Error, also as FleetWait does.
/// @param on_sent  is called before the wait
void roll_back(const Publisher& publisher, const RollbackOptions& options, const WaitCalls& calls,
               const std::function<void(const RolledBack&)>& on_sent, const StopSignal& stop);

}  // namespace shoal::client
