#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/swarm/session_profile.hpp"

namespace shoal::client {

/// The values of options, by their names without the dashes.
using NetworkOptions = std::map<std::string, std::vector<std::string>>;

/// Returns "profile", and the other options of a session that differ from their defaults, apart from its
/// rates.
NetworkOptions network_options(const SessionProfile& profile);

}  // namespace shoal::client
