#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/channels/publish/follow_request.hpp"
#include "client/commands/push_command.hpp"
#include "client/join/host_request.hpp"
#include "client/remote/fleet_hosts.hpp"

namespace shoal::client {

/// The options of the `shoal fleet` actions that log in to the hosts.
struct JoinCommand {
    PushCommand launch;
    join::HostRequest request;
    FollowOptions follow;
    bool stops_tracker = false;
};

/// Returns what the hosts have reported to the tracker, without those that --site and --except leave out.
/// Throws Error.
nlohmann::json reported_hosts(const remote::FleetHosts& hosts);

/// Runs `join`, `leave` or `verify`. Throws Error, also if a host has failed.
void run_through_logins(JoinCommand command, const remote::FleetHosts& hosts, bool json);

/// `shoal fleet forget`. Throws Error.
void forget_hosts(const std::vector<std::string>& names, const remote::FleetHosts& hosts, bool json);

}  // namespace shoal::client
