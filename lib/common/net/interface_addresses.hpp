#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_address.hpp"
#include "common/net/ip_network.hpp"

namespace shoal {

struct InterfaceAddress {
    std::string interface;  ///< "eth0"
    IpAddress address;
    unsigned prefix_bits = 0;
    bool has_carrier = true;

    [[nodiscard]] IpNetwork subnet() const;
    bool operator==(const InterfaceAddress&) const = default;
};

/// Returns the addresses of this machine's interfaces that are up.
std::vector<InterfaceAddress> interface_addresses();

/// Returns the address from which the kernel's routes would send to `remote`, or nothing without a route.
std::optional<IpAddress> source_address_for(const IpAddress& remote);

bool is_link_local(const IpAddress& address);
/// Whether the address can be routed on the Internet (RFC 6890).
bool is_public(const IpAddress& address);
/// Every host may have the same address on such an interface.
bool is_container_bridge(std::string_view interface);

}  // namespace shoal
