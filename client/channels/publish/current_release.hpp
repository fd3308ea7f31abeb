#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "channel/publication.hpp"
#include "client/channels/publish/channel_file.hpp"

namespace shoal::client {

/// Asks the channel's trackers for the current release, validates it as a follower does, and remembers it.
/// Throws Error: kRefused where no head that came may be believed, kNoPeer where no tracker can be reached.
/// @param state_file  what was seen; none: beside the channel's file
channel::Publication latest_release(const std::string& name_or_file, const FleetAccess& fleet,
                                    const std::optional<std::filesystem::path>& state_file, const Warn& warn);

struct Exported {
    channel::Head head;
    std::filesystem::path file;
};

/// Writes what a machine without a network needs of a channel: its root, head and release, as one file.
/// @param output  empty: NAME.bundle here
/// @param token  of the trackers; empty: none
Exported export_channel(const std::string& name_or_file, const FleetAccess& fleet,
                        const std::filesystem::path& output, const std::string& token, const Warn& warn);

}  // namespace shoal::client
