#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "client/channels/publish/publisher.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

struct RolledBack {
    channel::Head head;
    std::optional<std::int64_t>
        after;             ///< the release that was the current one; none: a new root took it away
    bool already = false;  ///< an earlier call had done it, and was interrupted
};

/// Makes an older release the current one. Throws Error.
/// @param release  its number; none: the last one that the fleet used before the current one
/// @param done  is called before the rollback counts as complete, so that a repeated call after a crash does
/// not go back further. It may wait for the hosts.
void roll_back(const Publisher& publisher, std::optional<std::int64_t> release,
               const std::function<void(const RolledBack&)>& done, const StopSignal& stop, const Warn& warn);

}  // namespace shoal::client
