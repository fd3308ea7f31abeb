#pragma once

#include "tracker/swarm/shard.hpp"

namespace shoal::tracker {

/// Exports a shard's changes to the store and to other trackers, and restores it from the store.
class ShardChanges {
  public:
    explicit ShardChanges(Shard& shard) SHOAL_REQUIRES(shard.mutex) : shard_(shard) {}

    /// @param shard  this shard's number: the low bits of every number that leaves it
    void take_changes(Changes& changes, std::uint64_t shard, std::uint64_t shard_count);
    /// Makes changes of the stale peers whose turn is in that second. Each place has one in kRefreshPeriod.
    void refresh_store(UnixSeconds second);
    void take_unshared(Changes& changes);
    void share_all();
    void restore(const SwarmRecord& record, std::uint64_t number);
    void restore(const PeerRecord& record, std::uint64_t swarm_number, std::uint32_t place, UnixSeconds now);
    void finish_restore();

  private:
    Shard& shard_;
};

}  // namespace shoal::tracker
