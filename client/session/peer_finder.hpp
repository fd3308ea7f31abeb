#pragma once

#include <vector>

#include "client/session/discovery/dht_rejoin.hpp"
#include "client/session/discovery/dht_rounds.hpp"
#include "client/session/discovery/peer_search.hpp"
#include "client/session/listen_settings.hpp"
#include "client/session/session_torrents.hpp"
#include "client/session/sessions.hpp"

namespace shoal::client {

/// Keeps a session's torrents known to the trackers, the DHT and the local network, while those and the
/// machine's own addresses change.
class PeerFinder {
  public:
    /// The arguments outlive this object.
    PeerFinder(Sessions& sessions, SessionTorrents& torrents, const SessionProfile& profile);

    /// Call this for each torrent that is added.
    void add(const libtorrent::add_torrent_params& params) { dht_rejoin_.add_nodes(params); }
    /// See Swarm::reannounce().
    void reannounce(const libtorrent::torrent_handle& torrent);
    /// Appends a Listening event for each address at which a new socket is reached.
    void socket_opened(const Endpoint& socket, std::vector<Event>& events);
    /// Call this about once a second, with the new events. It appends a Listening event for each new address.
    void step(std::vector<Event>& events);
    /// Until step() should be called.
    [[nodiscard]] std::chrono::milliseconds left(DhtRejoin::Clock::time_point now) const {
        return dht_rejoin_.left(now);
    }

  private:
    void announce_to_dht(const std::vector<Event>& events, DhtRounds::Clock::time_point now);
    void report(const std::vector<Listening>& reached, std::vector<Event>& events);

    Sessions& sessions_;
    SessionTorrents& torrents_;
    const bool ignores_tracker_minimum_;
    DhtRejoin dht_rejoin_;
    DhtRounds dht_rounds_;
    PeerSearch peer_search_;
    ListenReports listen_reports_;
};

}  // namespace shoal::client
