#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "client/daemon/state/state_store.hpp"

/// The state folder of versions that had a file for everything: session.json, and for each torrent
/// torrents/NUMBER.json and torrents/NUMBER.torrent.
namespace shoal::daemon {

using TakeTorrentFiles =
    std::function<void(const TorrentRecord&, const std::optional<std::string>& manifest)>;

/// Calls `take` for each torrent whose record can be read; the others are set aside as NAME.damaged and
/// logged.
void for_each_torrent_file(const std::filesystem::path& folder, const TakeTorrentFiles& take);
/// Nothing where there is none, or where it is set aside.
std::optional<SessionRecord> read_session_file(const std::filesystem::path& folder);
/// Of what was taken in, and manifests whose record was never written. Those of records that were set aside
/// stay.
void remove_state_files(const std::filesystem::path& folder);

}  // namespace shoal::daemon
