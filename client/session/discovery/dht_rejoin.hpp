#pragma once

#include <chrono>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/session_handle.hpp>
#include <string>
#include <utility>
#include <vector>

#include "client/swarm/session_profile.hpp"

namespace shoal::client {

/// Contacts all known DHT nodes again while the session's routing table is empty. libtorrent tries the nodes
/// of a torrent only when it is added, and resolves the names of bootstrap nodes only once.
///
/// The delay doubles from a second up to the profile's DHT announce interval. They are contacted at that
/// interval after joining too, because a restarted node knows nobody and would start a second DHT.
class DhtRejoin {
  public:
    using Clock = std::chrono::steady_clock;

    DhtRejoin(libtorrent::session_handle session, const SessionProfile& profile);

    /// Remembers the nodes that the torrent's manifest or magnet link names.
    void add_nodes(const libtorrent::add_torrent_params& params);
    void step(Clock::time_point now);
    /// Until step() has something to do.
    [[nodiscard]] std::chrono::milliseconds left(Clock::time_point now) const;
    /// Whether the DHT is on, and the user, a manifest or a link has named a node.
    [[nodiscard]] bool is_active() const { return enabled_ && !nodes_.empty(); }
    /// The nodes in the routing table, while it is active.
    [[nodiscard]] std::size_t table_size() const { return table_size_; }

  private:
    using Node = std::pair<std::string, int>;
    static constexpr std::chrono::seconds kFirstDelay{1};

    void add_node(const Node& node);

    libtorrent::session_handle session_;
    bool enabled_;
    std::chrono::seconds max_delay_;
    std::vector<Node> nodes_;  ///< the bootstrap nodes, and then those of torrents, oldest first
    std::size_t bootstrap_nodes_ = 0;
    std::size_t table_size_ = 0;
    std::chrono::seconds delay_ = kFirstDelay;
    Clock::time_point next_check_;
    Clock::time_point next_attempt_;
    Clock::time_point next_reminder_;
};

}  // namespace shoal::client
