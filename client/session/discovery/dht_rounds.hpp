#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>

#include "client/swarm/network_profile.hpp"

namespace shoal::client {

/// Announces a session's torrents to a private DHT. libtorrent announces one a second at most, so the last of
/// a thousand could not be found for a quarter of an hour.
///
/// A new torrent is announced at once. An announce reaches only the nodes that are known by then, so all are
/// repeated when the routing table has doubled, then after growing delays, and from then on in slow rounds.
/// In a public DHT, whose nodes ban an address after 50 packets in ten seconds, only a few are announced when
/// the session joins it.
class DhtRounds {
  public:
    using Clock = std::chrono::steady_clock;

    DhtRounds(libtorrent::session_handle session, const NetworkProfile& network);

    /// The torrent's files have been checked, so it can be announced.
    void add(const libtorrent::torrent_handle& torrent);
    /// @param nodes  the size of the routing table
    void step(Clock::time_point now, std::size_t nodes);

  private:
    static constexpr std::chrono::seconds kFirstDelay{2};

    struct Queue {
        double per_second;
        std::deque<libtorrent::torrent_handle> torrents{};
        double allowance = 0;
    };

    void announce_due(Queue& queue, std::chrono::duration<double> elapsed);
    void announce(const libtorrent::torrent_handle& torrent);

    libtorrent::session_handle session_;
    const NetworkProfile& network_;
    Queue urgent_{.per_second = 100};
    Queue round_{.per_second = 5};
    std::size_t least_nodes_ = 0;               ///< since the table last doubled
    std::chrono::seconds delay_ = kFirstDelay;  ///< after the next round
    Clock::time_point last_step_;
    Clock::time_point next_round_;
};

}  // namespace shoal::client
