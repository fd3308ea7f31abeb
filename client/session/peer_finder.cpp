#include "client/session/peer_finder.hpp"

#include <chrono>

#include "client/session/wire/network_thread.hpp"

namespace shoal::client {

PeerFinder::PeerFinder(Sessions& sessions, SessionTorrents& torrents, const SessionProfile& profile)
    : sessions_(sessions),
      torrents_(torrents),
      ignores_tracker_minimum_(network_profile(profile.network).ignore_tracker_minimum),
      dht_rejoin_(sessions.main(), profile),
      dht_rounds_(sessions.main(), network_profile(profile.network)),
      peer_search_(sessions.main()) {}

void PeerFinder::reannounce(const lt::torrent_handle& torrent) {
    peer_search_.widen_for(torrent, std::chrono::steady_clock::now());
    torrent.force_reannounce(
        0, -1, ignores_tracker_minimum_ ? lt::torrent_handle::ignore_min_interval : lt::reannounce_flags_t{});
    torrent.force_dht_announce();
    sessions_.announce_locally(torrent);
}

void PeerFinder::socket_opened(const Endpoint& socket, std::vector<Event>& events) {
    // The announcer of dormant torrents gets an IPv4 wildcard as it is, and leaves the source to the routes.
    if (!socket.address.is_v6()) torrents_.listening(socket);
    report(listen_reports_.opened(socket, sessions_.cards().current()->addresses), events);
}

void PeerFinder::step(std::vector<Event>& events) {
    const auto now = std::chrono::steady_clock::now();
    dht_rejoin_.step(now);
    if (dht_rejoin_.is_active()) announce_to_dht(events, now);
    peer_search_.step(now);
    if (!sessions_.update_cards()) return;
    report(listen_reports_.changed(sessions_.cards().current()->addresses), events);
    // A tracker may have become reachable, or may list an address that is gone.
    for (const lt::torrent_handle& torrent : sessions_.main().get_torrents())
        unless_removed([&] { reannounce(torrent); });
}

void PeerFinder::announce_to_dht(const std::vector<Event>& events, DhtRounds::Clock::time_point now) {
    for (const Event& event : events) {
        const auto* const checked = std::get_if<ContentChecked>(&event);
        if (const auto* const torrent = checked != nullptr ? torrents_.find_awake(checked->torrent) : nullptr)
            dht_rounds_.add(*torrent);
    }
    dht_rounds_.step(now, dht_rejoin_.table_size());
}

void PeerFinder::report(const std::vector<Listening>& reached, std::vector<Event>& events) {
    for (const Listening& one : reached) {
        if (one.endpoint.address.is_v6()) torrents_.listening(one.endpoint);
        events.emplace_back(one);
    }
}

}  // namespace shoal::client
