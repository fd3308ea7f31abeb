#include "client/session/complete_activity.hpp"

#include <algorithm>
#include <libtorrent/torrent_status.hpp>

#include "client/session/torrent/torrent_control.hpp"

namespace shoal::client {
namespace {

void add_rationing_origins(std::vector<TorrentActivity>& changed, const Sessions& sessions,
                           const SessionTorrents& torrents) {
    for (TorrentActivity& torrent : changed) {
        if (torrent.peers == 0) continue;  // thousands whose rates only fade out
        try {
            torrent.seeds += sessions.fan_out().rationing_origins(torrents.at(torrent.torrent).info_hashes());
        } catch (const lt::system_error&) {
            continue;  // it is gone from the session: there is nothing to count
        }
    }
}

/// The main session reports no change of a torrent whose stripes do all the work.
void add_stripes(std::vector<TorrentActivity>& changed, const Sessions& sessions,
                 const SessionTorrents& torrents) {
    for (const StripeView& view : sessions.stripe_views()) {
        const auto id = torrents.id_of(view.whole);
        auto found = std::ranges::find(changed, id.value_or(0), &TorrentActivity::torrent);
        if (!id || (found == changed.end() && view.stripes.empty())) continue;
        const TorrentActivity now = activity_of(*id, view.whole.status({}));
        if (found == changed.end()) found = changed.insert(found, now);
        // An earlier report may have had newer totals than the alert, and they must not decrease.
        found->downloaded = now.downloaded;
        found->uploaded = now.uploaded;
        view.add_to(*found);
    }
}

}  // namespace

void complete_activity(std::vector<TorrentActivity>& changed, const Sessions& sessions,
                       const SessionTorrents& torrents) {
    add_rationing_origins(changed, sessions, torrents);
    add_stripes(changed, sessions, torrents);
}

}  // namespace shoal::client
