#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "client/daemon/api/torrent_view.hpp"

/// The fields of `torrent-get` that list peers and trackers.
namespace shoal::daemon {

nlohmann::json peers_json(const std::vector<PeerView>& peers);
nlohmann::json peer_sources_json(const std::vector<PeerView>& peers);
nlohmann::json trackers_json(const std::vector<TrackerView>& trackers, bool with_stats);
/// Trackers as torrent-set's `trackerList` writes them: one a line, an empty line between tiers.
std::string tracker_list_text(const std::vector<TrackerView>& trackers);

}  // namespace shoal::daemon
