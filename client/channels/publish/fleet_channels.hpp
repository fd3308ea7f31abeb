#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/channel_root.hpp"
#include "client/channels/publish/publisher.hpp"
#include "client/remote/daemons.hpp"

/// The defaults that a fleet file gives to the channel commands. Without a fleet file, the functions return
/// what they are given. All of them throw Error.
namespace shoal::client {

/// A tracker of the fleet has answered, and none has the channel (kFailed).
struct UnknownChannel : Error {
    using Error::Error;
};

/// Finds a channel that has no file in the current directory: among the operator's files, or at the fleet's
/// trackers. A root from a tracker must be signed by a root key in the fleet file, or descend from such a
/// root. Returns nothing without a fleet, and if the argument names a file.
std::optional<ChannelFile> find_fleet_channel(const std::string& name, const FleetAccess& fleet);

/// Applies change_root_settings() to the channel's newest root. The file of a fleet's channel is written
/// among the operator's files, and any other file is replaced where it is.
DraftFile change_channel_settings(const RootOptions& options, const Warn& warn);

/// Whether a tracker that answers lacks this root or the whole channel.
bool a_tracker_lacks(const channel::Root& root, const FleetAccess& fleet);

/// Returns `named`, or else the operator's token file if this user can read it.
std::filesystem::path token_file_or_default(const std::filesystem::path& named, const FleetAccess& fleet);

/// Adds the fleet's trackers and the operator's keys where the options name none.
RootOptions with_fleet_root(RootOptions options);
bool has_operator_key(const FleetAccess& fleet);
/// Adds the operator's key and token where the options name none. Throws Error (kUsage) if no key results.
PublisherOptions with_operator_keys(PublisherOptions options);
/// The same, and creates and registers the channel with the operator's keys if a tracker does not have it.
PublisherOptions with_fleet_channel(const PublisherOptions& options, const Warn& warn);

/// Completes the arguments of channel-follow for a daemon that does not follow the channel yet. In a fleet,
/// the directory defaults to one in that daemon's download directory.
void complete_first_follow(remote::Rpc& daemon, const std::string& name_or_path, const FleetAccess& fleet,
                           nlohmann::json& arguments);

/// The local daemon restarts when its first fleet file appears. If that file is only seconds old, this waits
/// for the restart, so that a script can install the file and use the daemon at once.
void wait_for_daemon_restart(const remote::RpcTargets& rpc);

}  // namespace shoal::client
