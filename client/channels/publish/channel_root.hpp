#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/channels/publish/channel_file.hpp"

namespace shoal::client {

/// What a channel's file is made of. Keys are files; those that end with ".pub" are public ones.
struct RootOptions {
    std::string name;  ///< of the channel, or its file
    std::vector<std::filesystem::path> roots;
    std::vector<std::filesystem::path> former_roots;
    std::vector<std::filesystem::path> publishers;
    std::vector<std::filesystem::path> heads;  ///< none: the publishers'
    std::vector<std::string> trackers;
    // Without these three a next root keeps what the one before says.
    std::optional<std::int64_t> threshold;
    std::optional<std::int64_t> keep;
    std::optional<std::chrono::milliseconds> expires;
    std::chrono::milliseconds root_expires = std::chrono::hours(365 * 24);
    bool renews = false;                                  ///< change_root_settings() applies `root_expires`
    std::optional<std::vector<channel::HostRule>> hosts;  ///< the same; none: as before
    std::optional<std::filesystem::path> after;
    std::optional<std::filesystem::path> output;
    FleetAccess fleet;
};

/// Writes the channel's file with the signatures that can be made here. Like the next function it throws
/// Error: kUsage, kRefused, kFileSystem.
DraftFile create_root(const RootOptions& options);
/// Writes the root that follows `current` to `output`, with the options' `keep` and `expires`, and with the
/// same keys and trackers. Enough of `roots` must sign. Writes nothing if the values are already in effect.
DraftFile change_root_settings(const channel::SignedRoot& current, const std::filesystem::path& output,
                               const RootOptions& options);
/// Adds those of `roots` to it.
DraftFile sign_root(const RootOptions& options);

/// Gives a channel's root to its trackers, which then drop what older keys alone have signed. With it go the
/// roots before it, each to who lacks it: a machine that knows one of them gets to the newest by those
/// between. Trackers that only an earlier root names are told too, for who still listens there. Throws Error
/// as ChannelTracker.
/// @param token  the admin's, or an operator's; empty: none
void register_channel(const std::string& name_or_file, const FleetAccess& fleet, const std::string& token,
                      const std::function<void(const std::string& url)>& registered, const Warn& warn);

}  // namespace shoal::client
