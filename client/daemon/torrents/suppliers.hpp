#pragma once

#include <chrono>
#include <future>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/daemon/torrents/torrent_table.hpp"

namespace shoal::daemon {

/// Connects torrents to the suppliers that the session does not find by itself: web seeds, stores, and the
/// peers that a magnet link names.
class Suppliers {
  public:
    Suppliers(client::Swarm& swarm, StateStore& store, TorrentTable& torrents, client::WebSeedProber& prober,
              TorrentGuard guard)
        : swarm_(swarm), store_(store), torrents_(torrents), prober_(prober), guard_(std::move(guard)) {}

    /// Does nothing unless the joined torrent is incomplete, and has web seeds or a store that are not
    /// started.
    void start_web_seeds(Torrent& torrent);
    /// Call it once a second, and at the deadline.
    void poll_web_seeds();
    [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> deadline() const { return deadline_; }
    /// @param hosts  "HOST:PORT" each
    void dial_by_name(const Torrent& torrent, std::vector<std::string> hosts);
    /// Connects to those whose names have been resolved. Call it once a second.
    void dial_resolved_peers();

  private:
    client::Swarm& swarm_;
    StateStore& store_;
    TorrentTable& torrents_;
    client::WebSeedProber& prober_;
    TorrentGuard guard_;
    std::vector<std::pair<TorrentNumber, std::future<std::vector<Endpoint>>>> lookups_;
    std::set<TorrentNumber> with_web_seeds_;  ///< so that thousands of others cost a tick nothing
    std::optional<std::chrono::steady_clock::time_point> deadline_;
};

}  // namespace shoal::daemon
