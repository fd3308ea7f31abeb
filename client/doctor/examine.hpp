#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/doctor/check.hpp"
#include "client/fleet/fleet_access.hpp"
#include "client/remote/daemons.hpp"
#include "client/swarm/session_profile.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::doctor {

struct DoctorOptions {
    std::string torrent;
    std::vector<std::string> trackers;
    std::vector<std::string> dht_nodes;
    std::vector<Endpoint> listen;
    std::filesystem::path target;  ///< empty: the user has named no directory
    client::Network network = client::Network::kFleet;
    remote::RpcTargets rpc;
    client::FleetAccess fleet;
};

/// Runs all checks. Throws Error if the torrent cannot be read.
std::vector<Check> examine(const DoctorOptions& options);

}  // namespace shoal::doctor
