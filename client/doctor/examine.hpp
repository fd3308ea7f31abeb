#pragma once

#include <filesystem>
#include <optional>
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
    std::vector<IpNetwork> peers_from;
    std::filesystem::path target;  ///< empty: the user has named no directory
    std::optional<client::Network> network;
    remote::RpcTargets rpc;
    client::FleetAccess fleet;
};

/// Runs all checks. Without `listen`, `peers_from` and `network`, those of this machine's daemon apply.
/// Throws Error if the torrent cannot be read.
std::vector<Check> examine(const DoctorOptions& options);

}  // namespace shoal::doctor
