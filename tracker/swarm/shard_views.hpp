#pragma once

#include "tracker/swarm/shard.hpp"

namespace shoal::tracker {

/// Reads a shard for scrapes, the API and the status page.
class ShardViews {
  public:
    explicit ShardViews(const Shard& shard) SHOAL_REQUIRES(shard.mutex) : shard_(shard) {}

    [[nodiscard]] SwarmCounts scrape(const InfoHash& info_hash) const;
    void add_to(SwarmTotals& totals) const;
    void look_at_all(const std::function<void(const SwarmGlance&)>& look) const;
    [[nodiscard]] std::optional<SwarmView> view(const InfoHash& info_hash, UnixSeconds now,
                                                std::size_t named) const;
    [[nodiscard]] PeerPage peers(const InfoHash& info_hash, UnixSeconds now, const PeerQuery& query) const;

  private:
    [[nodiscard]] SwarmView view(const Swarm& swarm) const;
    [[nodiscard]] ProgressView progress(const Swarm& swarm, UnixSeconds now, std::size_t named) const;
    /// Among peers of its state, in PeerQuery's order: smaller comes first.
    [[nodiscard]] std::uint64_t order_of(const Peer& peer, UnixSeconds now) const;
    [[nodiscard]] PeerView view(const Peer& peer, const Swarm& swarm, UnixSeconds now) const;

    const Shard& shard_;
};

}  // namespace shoal::tracker
