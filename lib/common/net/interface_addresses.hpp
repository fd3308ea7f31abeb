#pragma once

#include <string>
#include <vector>

#include "common/net/ip_address.hpp"

namespace shoal {

struct InterfaceAddress {
    std::string interface;  ///< "eth0"
    IpAddress address;
    unsigned prefix_bits = 0;
};

/// Returns the addresses of this machine's interfaces that are up.
std::vector<InterfaceAddress> interface_addresses();

bool is_link_local(const IpAddress& address);

}  // namespace shoal
