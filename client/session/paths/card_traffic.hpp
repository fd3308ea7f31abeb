#pragma once

#include <atomic>
#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <map>
#include <memory>
#include <vector>

#include "client/session/paths/host_cards.hpp"
#include "client/swarm/card_use.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// Counts the content that peers exchange at each address of a machine with several cards. One object is the
/// plugin of all torrents in all sessions.
class CardTraffic : public libtorrent::torrent_plugin {
  public:
    explicit CardTraffic(std::shared_ptr<const HostCards> cards) : cards_(std::move(cards)) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

    /// Returns the cards that have carried content, the busiest first. For any thread.
    [[nodiscard]] std::vector<CardUse> totals() const;

  private:
    class Peer;
    struct Counter {
        Card card;
        std::atomic<std::uint64_t> sent = 0;
        std::atomic<std::uint64_t> received = 0;
    };

    /// Returns null for an address that is on no card. A counter lives as long as this object.
    Counter* counter_at(const IpAddress& local);

    const std::shared_ptr<const HostCards> cards_;
    mutable Mutex mutex_;
    std::map<IpAddress, Counter> counters_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
