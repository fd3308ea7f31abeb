#pragma once

#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "client/remote/daemons.hpp"

namespace shoal::client {

struct FollowOptions {
    remote::RpcTargets rpc;
    std::string channel;
    std::filesystem::path to;
    std::string place = "link";
    std::vector<std::string> labels;
    std::string check;
    std::string on_switch;
    std::chrono::milliseconds hook_timeout = std::chrono::seconds(60);
};

/// A request to daemons about one channel.
struct ChannelRequest {
    std::string name;  ///< of the channel
    nlohmann::json arguments;
};

/// For channel-follow. If there are hooks, it writes them into the daemon's state folder. Throws Error.
ChannelRequest follow_request(const FollowOptions& options);

/// For channel-import, with which a daemon validates a bundle as if a tracker had sent it. Throws Error.
/// @param path  of what export_channel() has written, or an http(s) URL
/// @param content  of the release, on the daemon's machine; empty: it comes from peers
ChannelRequest import_request(const std::filesystem::path& path, const std::filesystem::path& content,
                              const remote::RpcTargets& rpc);

}  // namespace shoal::client
