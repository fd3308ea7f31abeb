#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/net/ip_network.hpp"

namespace shoal::mirror {

/// Decides which addresses the mirror serves. A rule is a network, or a glob for the interface through which
/// this host routes to the client. The interface identifies a node's pods without knowing their addresses.
class AllowedClients {
  public:
    using InterfaceLookup = std::function<std::string(const IpAddress&)>;

    /// Throws Error (kUsage) for a rule that is neither.
    static void validate(const std::vector<std::string>& rules);
    /// Without rules, every client is allowed. Loopback always is.
    explicit AllowedClients(const std::vector<std::string>& rules);

    [[nodiscard]] bool allows(const IpAddress& client, const InterfaceLookup& interface_of) const;

  private:
    std::vector<IpNetwork> networks_;
    std::vector<std::string> interfaces_;
};

/// Asks the kernel's routing table (rtnetlink(7)). Returns "lo" for this host's own addresses, and an empty
/// string if there is no route.
std::string interface_towards(const IpAddress& address);

}  // namespace shoal::mirror
