#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>

#include "client/daemon/state/state_store.hpp"
#include "client/daemon/torrents/torrent_table.hpp"
#include "client/swarm/events.hpp"
#include "client/webseed/web_seed_watch.hpp"

namespace shoal::daemon {

/// Looks at the web seeds of what is to be downloaded, and has those asked that can be (BEP 19). It
/// also drives the stores of releases.
class WebSeedRounds {
  public:
    /// @param rules  where web seeds may be asked
    WebSeedRounds(TorrentTable& torrents, const StateStore& store, webseed::Rules rules, TorrentGuard guard);

    /// Of a torrent that has joined and downloads. Nothing where it has none, or where it has begun already.
    void begin(Torrent& torrent);
    void failed(Torrent& torrent, const client::WebSeedFailed& failed);
    /// Once a second.
    void tick();
    /// Call it at least at the deadline.
    void work();
    [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> deadline() const { return deadline_; }

  private:
    TorrentTable& torrents_;
    const StateStore& store_;
    webseed::WebSeedWatch watch_;
    TorrentGuard guard_;
    std::set<TorrentNumber> begun_;  ///< so that thousands of others cost a tick nothing
    std::optional<std::chrono::steady_clock::time_point> deadline_;
};

}  // namespace shoal::daemon
