#pragma once

#include "tracker/swarm/shard.hpp"

namespace shoal::tracker {

/// Applies the progress reports of shoal's own hosts to a shard.
class ShardProgress {
  public:
    explicit ShardProgress(Shard& shard) SHOAL_REQUIRES(shard.mutex) : shard_(shard) {}

    /// Returns false if the sender is no live peer of the swarm: a report never adds a peer or a swarm.
    /// @param interval  seconds until the sender's next report
    bool take(const InfoHash& info_hash, const ProgressReport& report, const PeerContact& contact,
              UnixSeconds now, UnixSeconds interval);

  private:
    void describe(std::uint32_t swarm_index, const ProgressReport& report);

    Shard& shard_;
};

}  // namespace shoal::tracker
