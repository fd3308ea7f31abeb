#pragma once

#include <functional>
#include <string>

#include "channel/root.hpp"
#include "client/fleet/fleet_access.hpp"

namespace shoal::client {

/// Asks a root's trackers for the one after it, and so on. Each must be signed by the keys of the one before,
/// or is left out.
/// @param warn  gets a line for people, but for trackers that are away
channel::SignedRoot newest_root(channel::SignedRoot root, const FleetAccess& fleet,
                                const std::function<void(const std::string&)>& warn);

}  // namespace shoal::client
