#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/swarm/session_profile.hpp"
#include "common/net/interface_addresses.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::doctor {

/// How one listening socket of a session sends its announces.
struct SourceAddress {
    std::optional<IpAddress> address{};  ///< nothing: any address of either family
    std::string device{};                ///< to which the socket is bound; empty: the kernel's routes decide
    std::optional<IpNetwork> limit{};    ///< it sends only into this subnet

    /// " (from 10.0.0.5 on eth1)", or nothing without an address.
    [[nodiscard]] std::string note() const;
    /// Starts to connect a socket that does not block. Its descriptor is negative if that fails at once.
    /// @param type  SOCK_STREAM or SOCK_DGRAM
    [[nodiscard]] FileDescriptor connect(const Endpoint& remote, int type) const;
};

/// Returns the sources of a session with this profile; at least one.
std::vector<SourceAddress> source_addresses(const client::SessionProfile& profile);

}  // namespace shoal::doctor
