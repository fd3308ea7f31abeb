#pragma once

#include <string>
#include <vector>

#include "common/net/interface_addresses.hpp"
#include "common/net/ip_network.hpp"

/// Chooses the addresses at which other machines should connect to this one.
namespace shoal::client::push {

struct AddressHints {
    std::vector<IpAddress> proven;   ///< of this machine, at which an ssh connection ends
    std::vector<IpAddress> remote;   ///< of the machine that will connect
    std::vector<IpNetwork> allowed;  ///< only addresses in these networks are returned; empty: all
};

/// Sorts the endpoints, best first: proven addresses, those in a subnet of the remote machine, then others.
/// Container bridges and loopback are returned only if there is nothing else, and link-local addresses never.
std::vector<Endpoint> rank_addresses(const std::vector<Endpoint>& listening,
                                     const std::vector<InterfaceAddress>& interfaces,
                                     const AddressHints& hints);

}  // namespace shoal::client::push
