#pragma once

#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "client/fleet/fleet_access.hpp"
#include "client/remote/daemons.hpp"

namespace shoal::client {

/// For a channel that is already followed, an option that is absent or empty stays as it is.
struct FollowOptions {
    remote::RpcTargets rpc;
    FleetAccess fleet;
    std::string channel;  ///< may end with @NUMBER or @latest
    std::filesystem::path to;
    std::string place;
    std::vector<std::string> labels;       ///< replace all others; an empty string alone clears them
    std::optional<std::string> check;      ///< an empty string clears it
    std::optional<std::string> on_switch;  ///< the same
    std::optional<std::string> health;     ///< the same
    std::optional<std::chrono::milliseconds> health_interval;
    std::optional<std::chrono::milliseconds> hook_timeout;
    std::vector<std::string> files{};  ///< globs, like `labels`
};

/// A request to daemons about one channel.
struct ChannelRequest {
    std::string name;  ///< of the channel
    nlohmann::json arguments;
};

/// Calls channel-follow, and returns each daemon's view of the channel. Hooks are written into the daemon's
/// state directory first, and taken back if the call fails. Throws Error.
remote::Replies<nlohmann::json> follow_channel(const FollowOptions& given);

/// Deletes the releases that an unfollowed channel has left, and returns their list. Throws Error if one is
/// in use.
/// @param name  empty: of all such channels
nlohmann::json delete_unfollowed(remote::Rpc& daemon, const std::string& name);

/// For channel-import, with which a daemon validates a bundle as if a tracker had sent it. Throws Error.
/// @param path  of what export_channel() has written, or an http(s) URL
/// @param content  of the release, on the daemon's machine; empty: it comes from peers
ChannelRequest import_request(const std::filesystem::path& path, const std::filesystem::path& content,
                              const remote::RpcTargets& rpc, const FleetAccess& fleet);

}  // namespace shoal::client
