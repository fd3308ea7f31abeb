#pragma once

#include <functional>
#include <optional>
#include <string>

#include "client/fleet/fleet_access.hpp"

namespace shoal::client::join {

/// Starts the fleet's tracker if it is to run on this machine and does not. Throws Error unless some tracker
/// answers in the end.
/// @return the URL of the one that it has started
std::optional<std::string> ensure_tracker(const FleetAccess& fleet,
                                          const std::function<void(const std::string&)>& warn);

/// Returns the answer to GET /api/v1/hosts of the first of these trackers that gives one. Throws Error.
std::string get_hosts(const std::vector<std::string>& trackers, const FleetAccess& fleet);

}  // namespace shoal::client::join
