#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <optional>

#include "common/base/mutex.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

/// Dials back peers that dialled us and were refused, for the torrents of a session, the newest first. For
/// use by two threads.
///
/// Also for finished torrents, where the session's own do not dial (seeding_outgoing_connections): that is
/// allowed for as long as it takes.
class TorrentDialler {
  public:
    using Clock = std::chrono::steady_clock;
    /// Transmission takes one handshake of an address at a time, and libtorrent dials ten times a second.
    static constexpr std::chrono::milliseconds kBetweenDials{150};
    /// So many of the newest torrents are tried.
    static constexpr std::size_t kTorrents = 32;
    /// What waits beyond is forgotten: whose address was forged shall not be dialled for hours.
    static constexpr std::size_t kMostWaiting = 256;
    /// For torrents that come back to the session; by then their trackers have said who is wanted.
    static constexpr std::chrono::seconds kRemembered{60};
    static constexpr std::size_t kMostCallers = 32;
    /// After the last dial, until finished torrents may not any more.
    static constexpr std::chrono::milliseconds kSettle{1000};

    /// @param finished_dial  the session's seeding_outgoing_connections
    explicit TorrentDialler(bool finished_dial) : finished_dial_(finished_dial) {}

    void use(const libtorrent::session_handle& session);
    /// @param was_dormant  it is dialled for too who called lately
    void add(const libtorrent::torrent_handle& torrent, bool was_dormant = false);
    void want(const Endpoint& peer, Clock::time_point now);
    /// Dials the next one, if it is time to.
    /// @return when to come again; nothing: when somebody is wanted
    std::optional<Clock::time_point> dial(Clock::time_point now);

  private:
    struct Caller {
        Endpoint peer;
        Clock::time_point at;
    };
    struct Dial {
        libtorrent::torrent_handle torrent;
        Endpoint peer;
    };
    void let_finished_dial(bool may) SHOAL_REQUIRES(mutex_);

    const bool finished_dial_;
    Mutex mutex_;
    libtorrent::session_handle session_ SHOAL_GUARDED_BY(mutex_);
    std::deque<libtorrent::torrent_handle> torrents_ SHOAL_GUARDED_BY(mutex_);
    std::deque<Dial> waiting_ SHOAL_GUARDED_BY(mutex_);
    std::deque<Caller> callers_ SHOAL_GUARDED_BY(mutex_);  ///< of the last minute
    Clock::time_point next_ SHOAL_GUARDED_BY(mutex_);
    bool finished_may_ SHOAL_GUARDED_BY(mutex_) = false;  ///< dial, for now
};

}  // namespace shoal::client
