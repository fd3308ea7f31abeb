#pragma once

#include <chrono>
#include <cstddef>
#include <libtorrent/fwd.hpp>
#include <map>
#include <vector>

#include "client/swarm/torrent_activity.hpp"

namespace shoal::client {

namespace lt = libtorrent;

/// Decides which torrents may leave the session: complete ones that nobody was connected with for a while.
class IdleTorrents {
  public:
    using Clock = std::chrono::steady_clock;

    /// @param patience  zero: none ever may
    explicit IdleTorrents(std::chrono::milliseconds patience) : patience_(patience) {}

    /// News of a torrent. One that is idle sends none.
    void update(const TorrentActivity& activity, Clock::time_point now);
    void forget(TorrentId id) { since_.erase(id); }
    /// At most `most` whose time has come. Each begins to wait anew, in case it has to stay.
    std::vector<TorrentId> take(Clock::time_point now, std::size_t most);

    /// Nothing of it would be lost. To be asked on libtorrent's thread, so that nobody connects meanwhile.
    static bool may_leave(const lt::torrent_handle& torrent);
    /// The same of one that is about to be added, and complete.
    static bool may_stay_out(const lt::add_torrent_params& params);

  private:
    std::chrono::milliseconds patience_;
    std::map<TorrentId, Clock::time_point> since_;
};

}  // namespace shoal::client
