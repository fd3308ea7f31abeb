#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "channel/root.hpp"
#include "channel/root_draft.hpp"
#include "client/fleet/fleet_access.hpp"

namespace shoal::client {

/// Receives a warning for the user.
using Warn = std::function<void(const std::string&)>;

/// A channel's file, where people may also name the channel: "camera/latest" is camera-latest.channel here.
struct ChannelFile {
    std::filesystem::path path;
    channel::SignedRoot root;
};

/// Throws Error: kFileSystem, kRefused.
ChannelFile load_channel(const std::string& name_or_path, const FleetAccess& fleet);

/// The same with the newest root that its trackers have, which the file then holds: whom it names may
/// publish, and nobody else. Trackers that are away are left out.
ChannelFile load_newest_channel(const std::string& name_or_path, const FleetAccess& fleet, const Warn& warn);

/// The roots that `file` held before, as far as this machine has seen them: NAME.channel.earlier. Who knows
/// one of them needs those after it.
std::vector<channel::SignedRoot> load_earlier_roots(const std::filesystem::path& file);
/// Adds one to them.
void keep_earlier_root(const std::filesystem::path& file, const channel::SignedRoot& root);

/// The same where root keys may have to sign it yet.
struct DraftFile {
    std::filesystem::path path;
    channel::RootDraft draft;
};
DraftFile load_draft(const std::string& name_or_path, const FleetAccess& fleet);

}  // namespace shoal::client
