#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "client/fleet/fleet_access.hpp"
#include "client/remote/daemons.hpp"

namespace shoal::remote {

/// Which hosts of the fleet are asked, and how.
struct FleetHosts {
    RpcTargets rpc;
    client::FleetAccess fleet;
    std::string tracker;  ///< instead of addresses: all hosts that this shoal-tracker knows, lost ones too
    std::filesystem::path token_file;  ///< for that tracker; empty: none
    std::vector<std::string> sites;
    std::vector<std::string> except;
    std::uint16_t rpc_port = 9091;
    std::size_t parallel = 32;
    std::chrono::milliseconds patience = std::chrono::seconds(30);
};

/// At least one, each with its site as far as it is known, credentials and time limit. Throws Error: kUsage
/// where nothing says which hosts or two things do, kNoPeer where no host is left or the tracker does not
/// answer, kFailed where it has no such API, and as parse_daemons.
std::vector<RpcAddress> chosen_hosts(const FleetHosts& options);

}  // namespace shoal::remote
