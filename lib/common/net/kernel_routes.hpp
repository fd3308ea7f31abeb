#pragma once

#include <string>
#include <vector>

#include "common/net/ip_network.hpp"

namespace shoal {

struct KernelRoute {
    std::string interface;
    IpNetwork destination;
    unsigned prefix_bits = 0;
};

/// Parses the contents of /proc/net/route and /proc/net/ipv6_route.
std::vector<KernelRoute> parse_routes(const std::string& v4, const std::string& v6);

/// Returns the routes of this network namespace, or none without /proc.
std::vector<KernelRoute> kernel_routes();

bool has_default_route(const std::vector<KernelRoute>& routes, const std::string& interface);

}  // namespace shoal
