#include "tracker/swarm/shard_changes.hpp"

#include <algorithm>
#include <utility>

#include "tracker/model/release_name.hpp"

namespace shoal::tracker {
namespace {

SwarmRecord record_of(const Swarm& swarm) {
    SwarmRecord record;
    record.info_hash = swarm.info_hash;
    record.completed = swarm.completed;
    record.created = swarm.created;
    record.last_active = swarm.last_active;
    record.registered = swarm.registered;
    record.name = swarm.name;
    record.size = swarm.size;
    record.hybrid = swarm.hybrid;
    record.registered_at = swarm.registered_at;
    return record;
}

PeerRecord record_of(const Peer& peer, const Swarm& swarm) {
    PeerRecord record;
    record.info_hash = swarm.info_hash;
    record.contact = peer.contact;
    record.key = peer.key;
    record.left = peer.left;
    record.uploaded = peer.uploaded;
    record.first_seen = peer.first_seen;
    record.last_seen = peer.last_seen;
    record.lifetime = peer.expires > peer.last_seen ? peer.expires - peer.last_seen : 0;
    record.left_known = peer.left_known;
    record.paused = peer.paused;
    record.completed = peer.completed;
    return record;
}

}  // namespace

void ShardChanges::take_changes(Changes& changes, std::uint64_t shard, std::uint64_t shard_count) {
    const auto global = [&](std::uint64_t number) { return number * shard_count + shard; };
    for (const std::uint64_t number : std::exchange(shard_.removed_swarms_, {}))
        changes.removed_swarms.push_back(global(number));
    for (const std::uint32_t index : std::exchange(shard_.changed_swarms_, {})) {
        if (!shard_.swarms_[index] || !shard_.swarms_[index]->changed) continue;
        Swarm& swarm = *shard_.swarms_[index];
        swarm.changed = false;
        SwarmRecord& record = changes.swarms.emplace_back(record_of(swarm));
        record.number = global(swarm.number);
        record.size = swarm.torrent_size();
    }
    for (const std::uint32_t place : std::exchange(shard_.changed_peers_, {})) {
        Peer& peer = shard_.pool_[place];
        peer.changed = 0;
        peer.stale = 0;
        if (!is_live(peer.state)) {
            if (peer.stored) changes.removed_peers.emplace_back().number = global(place);
            peer.stored = 0;
            continue;
        }
        peer.stored = 1;
        PeerRecord& record = changes.peers.emplace_back(record_of(peer, *shard_.swarms_[peer.swarm]));
        record.number = global(place);
        record.swarm = global(shard_.swarms_[peer.swarm]->number);
    }
}

/// Neighbouring places of all shards share the pages of the store's file. Written when it announces, each
/// peer would cost a whole page.
void ShardChanges::refresh_store(UnixSeconds second) {
    constexpr std::uint32_t kNeighbours = 8;
    for (std::uint32_t first = second % kRefreshPeriod * kNeighbours; first < shard_.pool_.end();
         first += kRefreshPeriod * kNeighbours) {
        for (std::uint32_t place = first; place < std::min(first + kNeighbours, shard_.pool_.end());
             ++place) {
            if (shard_.pool_[place].stale) shard_.store_peer(place);
        }
    }
}

void ShardChanges::take_unshared(Changes& changes) {
    for (const RemovedPeer& removed : std::exchange(shard_.unshared_removals_, {}))
        changes.removed_peers.push_back(removed);
    for (const std::uint32_t index : std::exchange(shard_.unshared_swarms_, {})) {
        if (!shard_.swarms_[index] || !shard_.swarms_[index]->unshared) continue;
        Swarm& swarm = *shard_.swarms_[index];
        swarm.unshared = false;
        SwarmRecord& record = changes.swarms.emplace_back(record_of(swarm));
        record.counts = swarm.counted_elsewhere;
        if (swarm.counted_here) record.counts.push_back({shard_.options_.tracker, swarm.completed_here});
    }
    for (const std::uint32_t place : std::exchange(shard_.unshared_peers_, {})) {
        Peer& peer = shard_.pool_[place];
        if (peer.unshared == 0) continue;
        peer.unshared = 0;
        if (!is_live(peer.state)) continue;
        PeerRecord& record = changes.peers.emplace_back(record_of(peer, *shard_.swarms_[peer.swarm]));
        if (peer.counted) record.counted_by = shard_.options_.tracker;
        record.refresh = peer.news == 0;
    }
}

void ShardChanges::share_all() {
    for (std::uint32_t index = 0; index < shard_.swarms_.size(); ++index) {
        if (shard_.swarms_[index]) shard_.share_swarm(index);
    }
    for (std::uint32_t place = 0; place < shard_.pool_.end(); ++place) {
        if (is_live(shard_.pool_[place].state)) shard_.share_peer(place);
    }
}

void ShardChanges::restore(const SwarmRecord& record, std::uint64_t number) {
    const auto index = static_cast<std::uint32_t>(shard_.swarms_.size());
    auto swarm = std::make_unique<Swarm>();
    swarm->info_hash = record.info_hash;
    swarm->number = number;
    swarm->completed = record.completed;
    if (shard_.options_.tracker != 0 && record.completed != 0)
        swarm->counted_elsewhere.push_back({0, record.completed});
    swarm->created = record.created;
    swarm->registered = record.registered;
    swarm->name = record.name;
    swarm->hybrid = record.hybrid;
    if (record.registered || !shown_swarm_name(record.name).empty()) {
        swarm->size = record.size;
    } else {
        swarm->estimate.restore(record.size);
    }
    swarm->last_active = swarm->last_join = record.last_active;
    if (shard_.by_hash_.find(record.info_hash) != nullptr) return;
    shard_.by_hash_.insert(*swarm, index);
    shard_.swarms_.push_back(std::move(swarm));
    shard_.context_.swarm_count.fetch_add(1);
    shard_.by_number_.emplace(number, index);
    shard_.next_swarm_number_ = std::max(shard_.next_swarm_number_, number + 1);
}

void ShardChanges::restore(const PeerRecord& record, std::uint64_t swarm_number, std::uint32_t place,
                           UnixSeconds now) {
    const auto known = shard_.by_number_.find(swarm_number);
    if (known == shard_.by_number_.end()) return;
    shard_.restored_at_ = now;
    shard_.pool_.take_at(place);
    shard_.context_.peer_count.fetch_add(1);
    Peer& peer = shard_.pool_[place];
    peer.contact = record.contact;
    peer.key = record.key;
    peer.set_left(record.left);
    peer.set_uploaded(record.uploaded);
    peer.first_seen = record.first_seen;
    peer.last_seen = record.last_seen;
    peer.expires =
        now + std::max(peer_lifetime(shard_.options_.interval), lifetime_of_newcomer(record.contact.peer_id));
    peer.set_swarm(known->second);
    peer.left_known = record.left_known;
    peer.paused = record.paused;
    peer.completed = record.completed;
    peer.stored = 1;
    peer.changed = 1;  // it is as the store has it: moving it into its list is no news
    PeerState state = PeerState::kLeecher;
    if (record.left_known && record.left == 0) {
        state = PeerState::kSeed;
    } else if (record.paused) {
        state = PeerState::kPartialSeed;
    }
    shard_.directory_.insert(place);
    shard_.count_address(peer, 1);
    Swarm& swarm = *shard_.swarms_[peer.swarm];
    swarm.note_expiry(peer.expires);
    // What it has left by now is less than the size, which the earlier run may have known.
    peer.claims = peer.left_known && !peer.paused && swarm.torrent_size() == 0;
    if (peer.claims != 0) swarm.estimate.add(peer.left);
    shard_.move(place, state, shard_.context_.sites.of(record.contact.address()));
    peer.changed = 0;
}

void ShardChanges::finish_restore() {
    shard_.by_number_ = {};
    shard_.pool_.rebuild_free_list();
    // Seeds of quiet swarms were told to come back later than others, those of hosts with thousands of
    // torrents later still.
    for (std::uint32_t place = 0; place < shard_.pool_.end(); ++place) {
        Peer& peer = shard_.pool_[place];
        if (peer.state != PeerState::kSeed && peer.state != PeerState::kPartialSeed) continue;
        const UnixSeconds longest = std::max(shard_.options_.interval, shard_.longest_interval(peer.contact));
        peer.expires += peer_lifetime(longest) - peer_lifetime(shard_.options_.interval);
    }
}

}  // namespace shoal::tracker
