#pragma once

#include <functional>
#include <string>

#include "client/fleet/fleet_access.hpp"

/// The tracker of a fleet on this machine. The functions throw Error.
namespace shoal::client::join {

/// Starts it if it is to run here, or restarts it with this version. Throws unless some tracker answers in
/// the end, and none is too old.
/// @return what it has done; may be empty
std::string ensure_tracker(const FleetAccess& fleet, const std::function<void(const std::string&)>& warn);

/// Stops it for good, and keeps its database.
/// @return what it has done
std::string stop_tracker(const FleetAccess& fleet);

/// Returns the answer to GET /api/v1/hosts of the first of these trackers that gives one.
std::string get_hosts(const std::vector<std::string>& trackers, const FleetAccess& fleet);

}  // namespace shoal::client::join
