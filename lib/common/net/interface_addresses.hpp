#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "common/net/ip_address.hpp"
#include "common/net/ip_network.hpp"

namespace shoal {

inline constexpr const char* kSystemInterfaces = "/sys/class/net";

struct InterfaceAddress {
    std::string interface;  ///< "eth0"
    IpAddress address;
    unsigned prefix_bits = 0;
    bool has_carrier = true;
    /// It leads only to containers or virtual machines, and every host may have the same address there.
    bool is_container_bridge = false;

    [[nodiscard]] IpNetwork subnet() const;
    /// An address with a label, such as "eth0:1", belongs to the interface before the colon.
    [[nodiscard]] std::string device() const { return interface.substr(0, interface.find(':')); }
    bool operator==(const InterfaceAddress&) const = default;
};

/// Returns the addresses of this machine's interfaces that are up.
std::vector<InterfaceAddress> interface_addresses();

/// Returns the address from which the kernel's routes would send to `remote`, or nothing without a route.
std::optional<IpAddress> source_address_for(const IpAddress& remote);

bool is_link_local(const IpAddress& address);
/// Whether the address can be routed on the Internet (RFC 6890).
bool is_public(const IpAddress& address);
/// Returns the physical cards and bonds that carry an interface, which may be one itself. A tunnel has none.
/// @param interface  a directory in kSystemInterfaces, like those that are returned
std::vector<std::filesystem::path> cards_below(const std::filesystem::path& interface);

/// Sets InterfaceAddress::is_container_bridge for each bridge without a card below it, unless the machine has
/// only such addresses, and for the interfaces of Kubernetes' network plugins.
void mark_container_bridges(std::vector<InterfaceAddress>& addresses,
                            const std::filesystem::path& interfaces);

}  // namespace shoal
