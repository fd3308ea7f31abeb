#pragma once

#include <string>

#include "client/remote/fleet.hpp"

namespace shoal::client {

/// The torrents of all hosts together, a line each.
void show_fleet_torrents(const remote::FleetReplies& fleet);
/// A line a host: how it and its torrents are.
void show_fleet_hosts(const remote::FleetReplies& fleet);
/// A line a torrent of each host.
void show_fleet_rows(const remote::FleetReplies& fleet);
/// A line a host: what it did.
void show_fleet_results(const remote::FleetReplies& fleet);
/// The JSON document of all of these. @param torrents  also those of all hosts together
void print_fleet_json(const remote::FleetReplies& fleet, const std::string& action, bool torrents);

/// Prints why hosts failed, a line each. Throws Error where one did: with the code of all that failed where
/// they agree (kNoPeer: not reached in time), else kFailed.
void finish_fleet(const remote::FleetReplies& fleet);

}  // namespace shoal::client
