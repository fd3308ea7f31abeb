#pragma once

#include <filesystem>
#include <string>

#include "client/daemon/api/torrent_view.hpp"

/// STATE/manifests/NUMBER.torrent: copies of what state.db holds, for clients that ask for a manifest's path.
/// The daemon never depends on them.
namespace shoal::daemon {

/// Writes the copy unless it is there and right. @return its absolute path; empty where it cannot be written
std::string copy_manifest(const std::filesystem::path& state_folder, TorrentNumber torrent,
                          const std::string& bytes);

void remove_manifest_copy(const std::filesystem::path& state_folder, TorrentNumber torrent);

}  // namespace shoal::daemon
