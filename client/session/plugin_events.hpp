#pragma once

#include <vector>

#include "client/session/session_torrents.hpp"
#include "client/session/sessions.hpp"
#include "client/swarm/events.hpp"

namespace shoal::client {

/// Appends what the plugins have reported since the last call: damaged pieces, and items from peers.
void take_plugin_events(Sessions& sessions, const SessionTorrents& torrents, std::vector<Event>& events);

/// Returns a TorrentFailed for each write that the disk has lost since the last call.
std::vector<Event> take_lost_writes(Sessions& sessions, const SessionTorrents& torrents);

}  // namespace shoal::client
