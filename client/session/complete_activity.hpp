#pragma once

#include <vector>

#include "client/session/session_torrents.hpp"
#include "client/session/sessions.hpp"
#include "client/swarm/torrent_activity.hpp"

namespace shoal::client {

/// Adds what the main session does not report: the rationing origins among the seeds, and the work of
/// stripes. Every torrent that runs stripes gets an entry. Not for a network thread.
void complete_activity(std::vector<TorrentActivity>& changed, const Sessions& sessions,
                       const SessionTorrents& torrents);

}  // namespace shoal::client
