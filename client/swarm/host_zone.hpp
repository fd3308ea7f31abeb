#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "client/swarm/network_cards.hpp"
#include "common/net/kernel_routes.hpp"

namespace shoal::client {

/// The zone in which a host finds itself.
struct ZoneName {
    std::string name;                  ///< empty: it has none, and treats all peers alike
    bool named = false;                ///< it is not only the host's subnet
    std::vector<IpNetwork> subnets{};  ///< of all its cards; their hosts are probably in the zone
    /// Separate fabrics may have the same private subnet. So if the default route leaves by another card than
    /// the zone's, a connection on another card uses this name, which depends on that route's subnet too.
    std::string routed_name{};
    std::vector<IpAddress> routed_addresses{};  ///< of those other cards
};

/// Returns the switches of Slurm's topology address, or nothing if it has none.
/// @param address  as in SLURM_TOPOLOGY_ADDR: "spine.leaf.node"
/// @param pattern  as in SLURM_TOPOLOGY_ADDR_PATTERN: "switch.switch.node"
std::string slurm_zone(std::string_view address, std::string_view pattern);

/// The name is the subnet of the fastest card that peers may use and that can reach other hosts, or empty
/// without one. If an address has no room for other hosts, the narrowest wider route that contains it is its
/// subnet.
ZoneName subnet_zone(const std::vector<Card>& cards, const std::vector<KernelRoute>& routes);

/// The profile's zone, or else Slurm's, or else the subnet. The `internet` profile has only the first.
ZoneName find_zone(const SessionProfile& profile);

}  // namespace shoal::client
