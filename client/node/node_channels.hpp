#pragma once

#include <string>
#include <vector>

#include "client/fleet/fleet_access.hpp"
#include "client/node/node_api.hpp"
#include "client/node/node_status.hpp"
#include "client/remote/rpc_client.hpp"

namespace shoal::node {

struct ChannelsStatus {
    NodeStatus items;  ///< by the channel's name
    Releases releases;
};

/// Makes the daemon follow these channels of the fleet, and stop following those that an earlier call added
/// and that are no longer listed. Their releases stay. Throws Error if the daemon cannot be asked.
ChannelsStatus follow_channels(remote::Rpc& daemon, const std::vector<std::string>& names,
                               const client::FleetAccess& fleet);

}  // namespace shoal::node
