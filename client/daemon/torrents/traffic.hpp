#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "client/daemon/torrents/rate_schedule.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "client/swarm/steady_rate.hpp"

namespace shoal::daemon {

/// What the torrents send and receive now, together. Idle torrents cost nothing here.
class Traffic {
  public:
    /// After each change of its rates.
    void update(const Torrent& torrent);
    /// Bytes of content that a torrent has moved.
    void count(std::uint64_t down, std::uint64_t up);
    void forget(TorrentNumber number) { busy_.erase(number); }
    /// Once a second.
    void sample();
    /// Bytes a second; a direction without traffic is 0.
    [[nodiscard]] Rates rates() const;
    /// Torrents with a rate above 0.
    [[nodiscard]] std::vector<TorrentNumber> busy() const;
    [[nodiscard]] std::size_t busy_count() const { return busy_.size(); }
    [[nodiscard]] bool steady_down() const { return down_.steady(); }
    [[nodiscard]] bool steady_up() const { return up_.steady(); }

  private:
    std::unordered_map<TorrentNumber, Rates> busy_;
    Rates counted_;  ///< bytes since the last sample
    /// Their average over some five seconds. A small torrent is over before it has much of a rate.
    Rates average_;
    client::SteadyRate down_;
    client::SteadyRate up_;
};

}  // namespace shoal::daemon
