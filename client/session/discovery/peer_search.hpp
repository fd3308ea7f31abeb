#pragma once

#include <chrono>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <optional>

namespace shoal::client {

/// Asks trackers for a long list of peers when most of those that a stalled download knows are unreachable.
///
/// A tracker lists a killed host until it expires, and answers with a random sample. A sample of the usual 20
/// peers misses the only seed among a hundred dead ones four times out of five.
class PeerSearch {
  public:
    using Clock = std::chrono::steady_clock;

    explicit PeerSearch(libtorrent::session_handle session);

    /// Call this before a torrent announces ahead of time. libtorrent has one list size for the whole
    /// session, so other torrents that announce in the next seconds get long lists too.
    void widen_for(const libtorrent::torrent_handle& torrent, Clock::time_point now);
    /// Restores the usual size when that announce has been sent.
    void step(Clock::time_point now);

  private:
    void ask_for(int peers);

    libtorrent::session_handle session_;
    int usual_peers_;
    std::optional<Clock::time_point> wide_until_;
};

}  // namespace shoal::client
