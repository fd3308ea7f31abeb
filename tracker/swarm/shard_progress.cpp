#include "tracker/swarm/shard_progress.hpp"

#include <algorithm>

#include "tracker/model/release_name.hpp"

namespace shoal::tracker {

bool ShardProgress::take(const InfoHash& info_hash, const ProgressReport& report, const PeerContact& contact,
                         UnixSeconds now, UnixSeconds interval) {
    const auto* const known = shard_.by_hash_.find(info_hash);
    if (known == nullptr) return false;
    const std::uint32_t slot = shard_.directory_.find({known->index, 0, contact});
    if (slot == PeerPool::kNone || !is_live(shard_.pool_[slot].state)) return false;
    describe(known->index, report);
    Peer& peer = shard_.pool_[slot];
    // Only announces change a peer's state. The last blocks may still fail their check.
    if (peer.state != PeerState::kLeecher) return true;
    const std::uint64_t left = std::max<std::uint64_t>(report.left, 1);
    peer.set_progress(!peer.left_known || left<peer.left, now> peer.last_seen ? now - peer.last_seen : 0);
    peer.set_left(left);
    peer.left_known = 1;
    peer.claims = 0;
    peer.rate = {report.rate, 1};
    peer.last_seen = now;
    peer.expires = std::max(peer.expires, now + peer_lifetime(shard_.options_.interval));
    peer.heard_here = 1;
    constexpr UnixSeconds kMissedReports = 3;
    shard_.reported_until_[slot] = now + kMissedReports * interval;
    shard_.store_peer(slot);
    shard_.share_refresh(slot);
    return true;
}

void ShardProgress::describe(std::uint32_t swarm_index, const ProgressReport& report) {
    Swarm& swarm = *shard_.swarms_[swarm_index];
    if (swarm.registered || swarm.name == kRetiredReleaseName) return;
    const auto hybrid = report.info_hashes.size() > 1 ? report.info_hashes : std::vector<InfoHash>();
    if (swarm.name == report.name && swarm.size == report.size && swarm.hybrid == hybrid) return;
    swarm.name = report.name;
    swarm.size = report.size;
    swarm.hybrid = hybrid;
    shard_.mark_swarm_changed(swarm_index);
}

}  // namespace shoal::tracker
