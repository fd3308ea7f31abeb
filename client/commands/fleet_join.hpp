#pragma once

#include <string>
#include <vector>

#include "client/commands/push_command.hpp"
#include "client/join/host_request.hpp"

namespace shoal::client {

/// The options of `shoal fleet join` and `shoal fleet leave`.
struct JoinCommand {
    PushCommand launch;
    join::HostRequest request;
};

/// Throws Error, also if a host has failed.
void join_or_leave(JoinCommand command, const FleetAccess& fleet, bool json);

}  // namespace shoal::client
