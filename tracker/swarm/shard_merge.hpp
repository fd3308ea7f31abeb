#pragma once

#include "tracker/swarm/shard.hpp"

namespace shoal::tracker {

/// Applies an operator's registrations and other trackers' records to a shard.
class ShardMerge {
  public:
    explicit ShardMerge(Shard& shard) SHOAL_REQUIRES(shard.mutex) : shard_(shard) {}

    /// @param torrent  its info_hash, name, size and hybrid count
    void register_torrent(const SwarmRecord& torrent, UnixSeconds now);
    std::vector<InfoHash> unregister_torrent(const InfoHash& info_hash, UnixSeconds now);
    std::optional<bool> merge(const SwarmRecord& record, std::optional<std::uint64_t> from, UnixSeconds now);
    void merge(const PeerRecord& record, UnixSeconds now, bool kept);
    void merge(const RemovedPeer& removed);

  private:
    /// Two trackers counted the same peer before they heard of each other: the one with the smaller number
    /// keeps it.
    /// @param place  of that peer; kNone: it is gone
    void settle_count(std::uint32_t swarm, std::uint32_t place, const PeerContact& contact,
                      std::uint64_t counted_by);
    /// Without the ports that a peer has which was heard of later.
    [[nodiscard]] PeerContact free_ports(std::uint32_t swarm, const PeerContact& contact,
                                         UnixSeconds last_seen, UnixSeconds now) const;

    Shard& shard_;
};

}  // namespace shoal::tracker
