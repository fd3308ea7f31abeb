#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/root.hpp"
#include "client/channels/follow/local_releases.hpp"

/// Beside each release directory "43" is a file ".release-43". It names the channel, the release, and the
/// inode and creation time of the directory. A daemon without a record of the directory, as after a
/// reinstallation, can therefore tell it from a directory of the user.
namespace shoal::daemon {

/// Not flushed to the disk: a lost marker only means that the directory is left alone. Throws Error.
void write_marker(const std::filesystem::path& channel_folder, const channel::Root& root,
                  const LocalRelease& release);
void remove_marker(const std::filesystem::path& channel_folder, std::string_view folder);

/// The release in `folder`, of which nothing is verified. Nothing unless the marker is of this channel and of
/// this very directory, and the directory holds only the release's content.
std::optional<LocalRelease> read_marker(const std::filesystem::path& channel_folder,
                                        const channel::Root& root, const std::string& folder);

/// The directories that are named like a release's, "43" or "43-0a1b2c3d", in the order of their names.
std::vector<std::string> numbered_folders(const std::filesystem::path& channel_folder);

}  // namespace shoal::daemon
