#pragma once

#include <set>

#include "client/daemon/torrents/engine_parts.hpp"

namespace shoal::daemon {

/// Polls torrents for what no event reports: a seeding goal that is met, a download that needs more peers,
/// and chosen files that need no download. Active torrents are polled in every round, and idle ones in turn.
class TorrentUpkeep {
  public:
    explicit TorrentUpkeep(EngineParts& parts) : parts_(parts) {}

    /// Call it once a second, after JoinQueue::tick().
    void tick();

  private:
    void poll_round();
    void check_goal(Torrent& torrent);
    /// Announces again if a download has received nothing for a while.
    void ask_for_peers(Torrent& torrent);

    EngineParts& parts_;
    std::set<TorrentNumber> wanting_peers_;  ///< polled in every round, although they are idle
    TorrentNumber last_polled_ = 0;          ///< of the idle ones
};

}  // namespace shoal::daemon
