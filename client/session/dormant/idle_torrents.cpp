#include "client/session/dormant/idle_torrents.hpp"

#include <algorithm>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/announce_entry.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>

#include "client/session/disk/libtorrent_versions.hpp"
#include "client/session/dormant/tracker_exchange.hpp"
#include "client/session/torrent/piece_layers.hpp"
#include "common/fetch/http_request.hpp"

namespace shoal::client {
namespace {

bool are_usual(const std::vector<lt::download_priority_t>& priorities) {
    return std::all_of(priorities.begin(), priorities.end(),
                       [](lt::download_priority_t one) { return one == lt::default_priority; });
}

bool can_be_asked(const std::string& tracker) {
    return fetch::is_http(tracker) || is_udp_tracker(tracker);
}

/// Trackers that Announcer can ask tell peers of it. Without one it would be found in the local network (BEP
/// 14) and by the DHT alone, where only the session answers.
bool is_announced(const std::vector<lt::announce_entry>& trackers) {
    return !trackers.empty() && std::all_of(trackers.begin(), trackers.end(),
                                            [](const auto& tracker) { return can_be_asked(tracker.url); });
}

/// It comes back with all of its files, under the names of its manifest.
bool has_usual_files(const lt::torrent_handle& torrent, const lt::torrent_info& info) {
    if (disk::has_renamed_files(torrent, info) || !info.ssl_cert().empty()) return false;
    if (info.v2() && lacks_piece_layers(*torrent.torrent_file_with_hashes())) return false;
    return are_usual(torrent.get_file_priorities());
}

}  // namespace

void IdleTorrents::update(const TorrentActivity& activity, Clock::time_point now) {
    if (patience_.count() == 0) return;
    const bool idle = activity.state == TorrentActivity::State::kFinished && activity.peers == 0;
    if (idle)
        since_.emplace(activity.torrent, now);
    else
        since_.erase(activity.torrent);
}

std::vector<TorrentId> IdleTorrents::take(Clock::time_point now, std::size_t most) {
    std::vector<TorrentId> due;
    for (auto& [id, since] : since_) {
        if (due.size() == most) break;
        if (now - since < patience_) continue;
        since = now;
        due.push_back(id);
    }
    return due;
}

bool IdleTorrents::may_leave(const lt::torrent_handle& torrent) {
    const lt::torrent_status status = torrent.status({});
    const bool settled = status.is_seeding && status.num_connections == 0 && !status.errc &&
                         !status.moving_storage && status.num_incomplete <= 0 &&
                         !(status.flags & lt::torrent_flags::upload_mode);
    const auto info = settled ? torrent.torrent_file() : nullptr;
    return info && is_announced(torrent.trackers()) && has_usual_files(torrent, *info);
}

bool IdleTorrents::may_stay_out(const lt::add_torrent_params& params) {
    const lt::torrent_info& info = *params.ti;
    // Those of the session before.
    const bool known = std::all_of(params.trackers.begin(), params.trackers.end(), can_be_asked);
    return known && is_announced(info.trackers()) && params.renamed_files.empty() &&
           are_usual(params.file_priorities) && info.ssl_cert().empty() && !lacks_piece_layers(info);
}

}  // namespace shoal::client
