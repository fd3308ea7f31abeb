#pragma once

#include <algorithm>
#include <span>

#include "common/net/ip_network.hpp"

namespace shoal {

/// Returns false if there are no networks.
inline bool any_contains(std::span<const IpNetwork> networks, const IpAddress& address) {
    return std::ranges::any_of(networks, [&](const IpNetwork& network) { return network.contains(address); });
}

}  // namespace shoal
