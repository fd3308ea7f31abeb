#include "tracker/swarm/shard_merge.hpp"

#include <algorithm>
#include <tuple>

#include "tracker/model/release_name.hpp"

namespace shoal::tracker {
namespace {

// Trackers that ever counted in a swarm, each of its runs for itself.
constexpr std::size_t kMostCounts = 4096;

/// While it lives, what changes is not told to the tracker that it came from.
class Merging {
  public:
    explicit Merging(bool& flag) : flag_(flag) { flag_ = true; }
    Merging(const Merging&) = delete;
    Merging& operator=(const Merging&) = delete;
    ~Merging() { flag_ = false; }

  private:
    bool& flag_;
};

void take_counts(Swarm& swarm, const SwarmRecord& record, std::optional<std::uint64_t> from,
                 std::uint64_t here) {
    auto& known = swarm.counted_elsewhere;
    const auto find = [](auto& counts, std::uint64_t tracker) {
        return std::find_if(counts.begin(), counts.end(),
                            [&](const TrackerCount& count) { return count.tracker == tracker; });
    };
    // What the database of this tracker held, Redis has counted by tracker.
    if (!from && !record.counts.empty() && find(record.counts, 0) == record.counts.end())
        std::erase_if(known, [](const TrackerCount& count) { return count.tracker == 0; });
    for (const TrackerCount& count : record.counts) {
        if (count.tracker == here) continue;
        const auto old = find(known, count.tracker);
        if (old == known.end()) {
            if (known.size() < kMostCounts) known.push_back(count);
        } else if (!from || *from == count.tracker) {
            *old = count;
        }
    }
    swarm.add_up_completed();
}

/// What another tracker knows of an unregistered torrent from progress reports.
void take_description(Swarm& swarm, const SwarmRecord& record) {
    if (swarm.registered || record.registered || record.size == 0 || is_release_name(swarm.name) ||
        is_release_name(record.name))
        return;
    swarm.name = record.name;
    swarm.size = record.size;
    swarm.hybrid = record.hybrid;
}

PeerState state_of(const PeerRecord& record) {
    if (record.left_known && record.left == 0) return PeerState::kSeed;
    return record.paused ? PeerState::kPartialSeed : PeerState::kLeecher;
}

/// Whether what is known of a peer outdoes what another tracker says. The later report does. Reports carry
/// whole seconds, and a host may be at two trackers within one: of these the one that is further along
/// counts, at both. What one tracker heard twice in a second comes in order, and the last of it counts.
bool outdoes(const Peer& known, const PeerRecord& news, UnixSeconds last_seen) {
    if (known.last_seen != last_seen) return known.last_seen > last_seen;
    if (known.heard_here == 0 || !is_live(known.state)) return false;
    const PeerState state = state_of(news);
    if (known.state != state) return known.state > state;  // a seed, before a partial seed, before a leecher
    return known.left_known && (!news.left_known || known.left < news.left);
}

/// Whether another tracker's word on a registration outdoes the known one. The later word does. Of two that
/// trackers were given in the same second all have to choose the same one.
bool outdoes(const SwarmRecord& news, const Swarm& known) {
    if (news.registered_at != known.registered_at) return news.registered_at > known.registered_at;
    if (news.registered_at == 0) return false;  // no word at all
    return std::tie(news.registered, news.name, news.size) >
           std::tie(known.registered, known.name, known.size);
}

}  // namespace

std::optional<bool> ShardMerge::merge(const SwarmRecord& record, std::optional<std::uint64_t> from,
                                      UnixSeconds now) {
    const Merging merging(shard_.merging_);
    const auto* const known = shard_.by_hash_.find(record.info_hash);
    if (known == nullptr && shard_.options_.max_swarms != 0 &&
        shard_.context_.swarm_count >= shard_.options_.max_swarms)
        return std::nullopt;
    const std::uint32_t index = known != nullptr ? known->index : shard_.add_swarm(record.info_hash, now);
    Swarm& swarm = *shard_.swarms_[index];
    swarm.created = std::min(swarm.created, record.created);
    take_counts(swarm, record, from, shard_.options_.tracker);
    shard_.mark_swarm_changed(index);
    if (!outdoes(record, swarm)) {
        take_description(swarm, record);
        return std::nullopt;
    }
    swarm.registered_at = record.registered_at;
    swarm.registered = record.registered;
    swarm.name = record.registered || record.name == kRetiredReleaseName ? record.name : std::string();
    swarm.size = record.registered ? record.size : 0;
    swarm.hybrid = record.registered ? record.hybrid : std::vector<InfoHash>();
    take_description(swarm, record);
    return swarm.registered;
}

void ShardMerge::merge(const PeerRecord& record, UnixSeconds now, bool kept) {
    const auto* const known = shard_.by_hash_.find(record.info_hash);
    if (known == nullptr) return;  // its swarm is over the cap
    Swarm& swarm = *shard_.swarms_[known->index];
    const UnixSeconds last_seen = std::min(record.last_seen, now);
    const UnixSeconds expires = (kept ? now : last_seen) + record.lifetime;
    std::uint32_t place = shard_.directory_.find({known->index, record.key, record.contact});
    settle_count(known->index, place, record.contact, record.counted_by);
    // What is kept may be old: it tells nothing of a peer that was heard of since, or that is lost since.
    const bool known_better =
        place != PeerPool::kNone && ((kept && shard_.pool_[place].last_seen >= last_seen) ||
                                     outdoes(shard_.pool_[place], record, last_seen));
    if (known_better) {
        // The older report may have come to Redis behind the newer one, and stay there.
        Peer& peer = shard_.pool_[place];
        if (record.completed) peer.completed = 1;  // that stays true, however old the report is
        if (peer.heard_here != 0 && is_live(peer.state) && peer.state != state_of(record))
            shard_.share_peer(place);
        return;
    }
    const Merging merging(shard_.merging_);
    if (place == PeerPool::kNone) {
        if (expires <= now) return;
        const PeerContact contact = free_ports(known->index, record.contact, last_seen, now);
        shard_.replace_holders({known->index, record.key, contact}, now);
        place = shard_.add_peer(known->index, contact, record.key, now);
        Peer& peer = shard_.pool_[place];
        peer.first_seen = std::min(record.first_seen, last_seen);
        peer.last_seen = last_seen;
        peer.claims = record.left_known && !record.paused && swarm.estimate.bytes() == 0;
        if (peer.claims != 0) swarm.estimate.add(record.left);
        swarm.last_join = std::max(swarm.last_join, peer.first_seen);
    } else {
        const Peer& peer = shard_.pool_[place];
        if (peer.state == PeerState::kReplaced) shard_.count_address(peer, 1);
        PeerContact reachable = peer.contact;
        reachable.peer_id = record.contact.peer_id;
        reachable.take_addresses(record.contact);
        const PeerContact contact = free_ports(known->index, reachable, last_seen, now);
        const std::uint32_t key = record.key != 0 ? record.key : peer.key;
        if (contact != peer.contact || key != peer.key) shard_.rename(place, contact, key, now);
    }
    Peer& peer = shard_.pool_[place];
    if (last_seen > peer.last_seen) {
        const bool seeding = record.left_known && record.left == 0 && peer.state == PeerState::kSeed;
        const std::uint64_t down = record.left_known && peer.left > record.left ? peer.left - record.left : 0;
        const std::uint64_t uploaded = std::min(record.uploaded, Peer::kMostUploaded);
        const std::uint64_t up = uploaded > peer.uploaded ? uploaded - peer.uploaded : 0;
        const UnixSeconds gap = last_seen - peer.last_seen;
        if (!shard_.reports(place)) peer.rate = {seeding ? up : down, gap};
        peer.set_progress(down > 0, gap);
    }
    if (peer.claims != 0 && peer.left_known && record.left != peer.left) {
        // As after an announce here: what a peer said before its download began stays counted.
        peer.claims = 0;
    }
    peer.set_left(record.left);
    peer.left_known = record.left_known;
    peer.set_uploaded(record.uploaded);
    peer.paused = record.paused;
    peer.completed = peer.completed || record.completed;
    peer.last_seen = last_seen;
    peer.heard_here = 0;
    peer.expires = expires;
    swarm.note_expiry(expires);
    swarm.last_active = std::max(swarm.last_active, last_seen);
    const std::uint16_t site =
        shard_.context_.sites.size() == 0 ? 0 : shard_.context_.sites.of(peer.contact.address());
    const PeerState state = state_of(record);
    if (peer.state != state || peer.site != site) shard_.move(place, state, site);
}

void ShardMerge::merge(const RemovedPeer& removed) {
    const auto* const known = shard_.by_hash_.find(removed.info_hash);
    if (known == nullptr) return;
    const std::uint32_t place = shard_.directory_.find({known->index, 0, removed.contact});
    settle_count(known->index, place, removed.contact, removed.counted_by);
    if (place == PeerPool::kNone) return;
    if (shard_.pool_[place].last_seen > removed.last_seen) {
        shard_.share_peer(place);  // it is here, whatever the other tracker has not heard of
        return;
    }
    // Passed on: a report of the peer that this tracker wrote before it heard of the removal may come to the
    // others behind it, and would bring the peer back. Who has no such peer passes nothing on.
    shard_.remove(place);
}

void ShardMerge::settle_count(std::uint32_t swarm_index, std::uint32_t place, const PeerContact& contact,
                              std::uint64_t counted_by) {
    if (counted_by == 0 || counted_by >= shard_.options_.tracker) return;
    Swarm& swarm = *shard_.swarms_[swarm_index];
    if (place != PeerPool::kNone && shard_.pool_[place].counted != 0) {
        shard_.pool_[place].counted = 0;
    } else {
        const CountedPeer peer{swarm.number, contact.peer_id, contact.address()};
        const auto gone = std::find(shard_.counted_and_gone_.begin(), shard_.counted_and_gone_.end(), peer);
        if (gone == shard_.counted_and_gone_.end()) return;
        shard_.counted_and_gone_.erase(gone);
    }
    --swarm.completed_here;
    swarm.add_up_completed();
    shard_.mark_swarm_changed(swarm_index);
}

PeerContact ShardMerge::free_ports(std::uint32_t swarm, const PeerContact& contact, UnixSeconds last_seen,
                                   UnixSeconds now) const {
    const PeerName name{swarm, 0, contact};
    for (const std::uint32_t holder :
         {shard_.directory_.find_by_endpoint4(name), shard_.directory_.find_by_endpoint6(name)}) {
        if (holder != PeerPool::kNone && shard_.pool_[holder].last_seen > last_seen)
            return shard_.without_taken_ports(swarm, contact, now);
    }
    return contact;
}

void ShardMerge::register_torrent(const SwarmRecord& torrent, UnixSeconds now) {
    const auto* const known = shard_.by_hash_.find(torrent.info_hash);
    const std::uint32_t index = known == nullptr ? shard_.add_swarm(torrent.info_hash, now) : known->index;
    Swarm& swarm = *shard_.swarms_[index];
    // An operator's registration outlasts a release with the same content.
    if (swarm.registered && !is_release_name(swarm.name) && is_release_name(torrent.name)) return;
    swarm.registered = true;
    swarm.registered_at = std::max(now, swarm.registered_at + 1);  // later also within the same second
    swarm.name = torrent.name;
    swarm.size = torrent.size;
    swarm.hybrid = torrent.hybrid;
    shard_.mark_swarm_changed(index);
}

std::vector<InfoHash> ShardMerge::unregister_torrent(const InfoHash& info_hash, UnixSeconds now) {
    const auto* const known = shard_.by_hash_.find(info_hash);
    if (known == nullptr || !shard_.swarms_[known->index]->registered) return {};
    Swarm& swarm = *shard_.swarms_[known->index];
    swarm.registered = false;
    swarm.registered_at = std::max(now, swarm.registered_at + 1);
    swarm.name = is_release_name(swarm.name) ? kRetiredReleaseName : std::string_view();
    swarm.size = 0;
    shard_.mark_swarm_changed(known->index);
    std::vector<InfoHash> info_hashes = std::exchange(swarm.hybrid, {});
    if (info_hashes.empty()) info_hashes.push_back(info_hash);
    return info_hashes;
}

}  // namespace shoal::tracker
