#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "client/publish/channel_file.hpp"
#include "client/publish/channel_root.hpp"
#include "client/publish/publisher.hpp"
#include "client/remote/daemons.hpp"

/// The defaults that a fleet file gives to the channel commands. Without a fleet file, the functions return
/// what they are given. All of them throw Error.
namespace shoal::client {

/// Finds a channel that has no file in the current directory: among the operator's files, or at the fleet's
/// trackers. A root from a tracker must be signed by a root key in the fleet file, or descend from such a
/// root. Returns nothing without a fleet, and if the argument names a file.
std::optional<ChannelFile> find_fleet_channel(const std::string& name);

/// Returns `named`, or else the operator's token file if this user can read it.
std::filesystem::path token_file_or_default(const std::filesystem::path& named);

/// Adds the fleet's trackers and the operator's keys where the options name none.
RootOptions with_fleet_defaults(RootOptions options);
/// Adds the operator's key and token where the options name none. Throws Error (kUsage) if no key results.
PublisherOptions with_fleet_defaults(PublisherOptions options);
/// The same, and creates and registers the channel with the operator's keys if a tracker does not have it.
PublisherOptions with_fleet_channel(const PublisherOptions& options, const Warn& warn);

/// Returns `named`, or else the directory in which the first daemon follows the channel already, or else a
/// new one in its download directory.
std::filesystem::path release_directory(const std::filesystem::path& named, const remote::RpcTargets& rpc,
                                        const std::string& name_or_path);

}  // namespace shoal::client
