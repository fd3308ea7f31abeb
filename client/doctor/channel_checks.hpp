#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "client/doctor/check.hpp"
#include "client/fleet/fleet_access.hpp"

namespace shoal::doctor {

/// Checks each channel that this host follows, and names the fleet's other channels that are due for renewal.
/// @param followed  the `channels` of the daemon's channel-get
std::vector<Check> check_channels(const nlohmann::json& followed, const client::FleetAccess& fleet);

}  // namespace shoal::doctor
