#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "client/remote/add_request.hpp"
#include "client/remote/fleet_hosts.hpp"
#include "client/remote/torrent_calls.hpp"

namespace shoal::remote {

/// What one host of the fleet made of a command.
struct FleetAnswer {
    std::optional<nlohmann::json> state;  ///< see daemon_state()
    Rows rows;  ///< its torrents that the command is about, all that it has for `list` and `status`
    /// Of each row in its order, what became of it: "added", "was there already"; empty for what only looks.
    std::vector<std::string> results;
    std::string result = "done";  ///< in a word or two, of the host
};

/// The hosts' answers, in the order in which they were asked.
using FleetReplies = std::vector<Reply<FleetAnswer>>;

// These throw as chosen_hosts(). The Error of a single host is in its reply.

FleetReplies fleet_list(const FleetHosts& hosts, const std::vector<std::string>& torrents);
/// Without torrents it also asks for the state of each daemon.
FleetReplies fleet_status(const FleetHosts& hosts, const std::vector<std::string>& torrents);
/// A host that refuses a torrent has failed, but keeps the others.
FleetReplies fleet_add(const FleetHosts& hosts, const std::vector<AddCall>& calls);
/// A host that does not have a torrent succeeds, so that a removal can be repeated for the hosts that were
/// not reached. If no host has any, the name is an error.
FleetReplies fleet_remove(const FleetHosts& hosts, const std::vector<std::string>& torrents,
                          bool delete_content);
FleetReplies fleet_change(const FleetHosts& hosts, const std::vector<std::string>& torrents,
                          const TorrentChange& change);

}  // namespace shoal::remote
