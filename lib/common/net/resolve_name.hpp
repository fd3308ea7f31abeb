#pragma once

#include <string>
#include <vector>

#include "common/net/ip_address.hpp"

namespace shoal {

/// Blocks until the resolver answers. Returns nothing for an unknown name.
std::vector<IpAddress> resolve_name(const std::string& name);

}  // namespace shoal
