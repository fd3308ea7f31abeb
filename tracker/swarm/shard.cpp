#include "tracker/swarm/shard.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "common/net/progress_request.hpp"
#include "common/net/zone_tag.hpp"
#include "tracker/model/release_name.hpp"
#include "tracker/swarm/selection.hpp"

namespace shoal::tracker {
namespace {

// Replaced peers that a swarm remembers, besides one for each live peer: a client that has a new id each time
// costs no memory without end.
constexpr std::uint32_t kMostReplaced = 64;
// A shard remembers so many peers that it counted and that are gone: more than complete and leave while a
// batch is on its way.
constexpr std::size_t kMostCountedAndGone = 1024;
// Swarms without peers that a shard keeps for their counts of completions. Anybody can count one.
constexpr std::ptrdiff_t kMostKeptForCount = 4096;
// A client that announces slower than it was told is believed up to this.
constexpr UnixSeconds kLongestGap = 1800;

/// All of a fleet starts within a second; answers spread over a fifth of the interval pull it apart.
UnixSeconds jittered(UnixSeconds interval, Random& random) {
    return interval + random.below(std::max<UnixSeconds>(interval / 5, 1) + 1);
}

/// Seconds by which a peer's periods are shifted, so that not all are written at once. The same at every
/// tracker: then only the one that first hears of it in a period writes.
UnixSeconds phase_of(const PeerId& id) {
    // The last of its bytes are random, or digits.
    return id.bytes[17] * 100u + id.bytes[18] * 10u + id.bytes[19];
}

PeerState state_of(const AnnounceRequest& request) {
    const bool complete = request.left ? *request.left == 0 : request.event == Event::kCompleted;
    if (complete) return PeerState::kSeed;
    return request.event == Event::kPaused ? PeerState::kPartialSeed : PeerState::kLeecher;
}

/// For how long a client that announces slower than it was told is believed; 0 where that is not known. An
/// event comes out of turn: it says nothing about the client's pace. `paused` is no such event: a partial
/// seed says it each time (BEP 21).
UnixSeconds lifetime_at_own_pace(const Peer& peer, Event event, UnixSeconds gap) {
    if (event == Event::kNone || event == Event::kPaused) return peer_lifetime(std::min(gap, kLongestGap));
    return event == Event::kCompleted && peer.expires > peer.last_seen ? peer.expires - peer.last_seen : 0;
}

std::uint64_t address_key(std::uint64_t swarm_number, const PeerContact& contact) {
    return std::hash<IpAddress>{}(contact.address()) ^ swarm_number * 0x9e3779b97f4a7c15u;
}

/// Returns what one of shoal's hosts is asked to report. An answer has room for that or for the site, which
/// a host needs before it dials, and which also asks for progress.
std::string_view report_request(const AnnounceRequest& request, const Swarm& swarm, bool has_site) {
    if (!request.peer_id.view().starts_with("-SH")) return {};
    if (has_site && request.event == Event::kStarted) return {};
    if (!swarm.registered && swarm.size == 0 && swarm.name != kRetiredReleaseName)
        return progress_request::kDescription;
    return !has_site && state_of(request) == PeerState::kLeecher ? progress_request::kProgress : "";
}

constexpr unsigned kRetryMinutes = 5;

}  // namespace

std::optional<Failure> Shard::announce(const AnnounceRequest& request, const PeerContact& contact,
                                       UnixSeconds now, Random random, AnnounceAnswer& answer) {
    answer.peers.clear();
    answer.counts = {};
    answer.site = answer.request = {};
    const auto* const known = find_and_prefetch(request.info_hash, contact);
    const bool is_known = known != nullptr;
    answer.interval = jittered(
        interval_for(request, contact, is_known ? swarms_[known->index].get() : nullptr, now), random);
    answer.min_interval = std::max<UnixSeconds>(options_.interval / 2, 1);
    if (request.event == Event::kStopped) {
        if (!is_known) return std::nullopt;
        Swarm& swarm = *swarms_[known->index];
        const std::uint32_t place = directory_.find({known->index, request.key, contact});
        if (place != PeerPool::kNone) {
            if (completed_unheard(pool_[place], request)) count_completion(place);
            pool_[place].last_seen = now;
            remove(place);
        }
        answer.counts = swarm.counts();
        return std::nullopt;
    }
    if (!is_known && options_.max_swarms != 0 && context_.swarm_count >= options_.max_swarms)
        return Failure{"this tracker has as many swarms as it takes", kRetryMinutes};
    const std::uint32_t swarm_index = is_known ? known->index : add_swarm(request.info_hash, now);
    Swarm& swarm = *swarms_[swarm_index];
    const PeerName name{swarm_index, request.key, contact};
    std::uint32_t place = directory_.find(name);
    if (place == PeerPool::kNone) {
        replace_holders(name, now);
        if (options_.max_total_peers != 0 && context_.peer_count >= options_.max_total_peers)
            return Failure{"this tracker has as many peers as it takes", kRetryMinutes};
        if (const auto failure = check_caps(swarm_index, contact)) return failure;
        place = add_peer(swarm_index, contact, request.key, now);
        swarm.last_join = now;
    } else if (pool_[place].state == PeerState::kReplaced) {
        if (const auto failure = check_caps(swarm_index, contact)) return failure;
        count_address(pool_[place], 1);
    }
    if (request.left == kLeftWithoutMetadata && !pool_[place].left_known &&
        swarm.torrent_size() != kLeftWithoutMetadata) {
        AnnounceRequest without_left = request;
        without_left.left.reset();
        update(place, without_left, contact, now, answer.interval);
    } else {
        update(place, request, contact, now, answer.interval);
    }
    answer.counts = swarm.counts();
    if (zone_tag::of_peer_id(request.peer_id.view()).starts_with(zone_tag::kSubnet))
        answer.site = context_.sites.name(pool_[place].site);
    answer.request = report_request(request, swarm, !answer.site.empty());
    const std::uint32_t wanted = std::min(request.numwant.value_or(options_.numwant), options_.max_peers);
    if (wanted > 0) {
        Selection(pool_, swarm, options_.site_share)
            .choose(place, wanted, request, now, random, answer.peers);
    }
    return std::nullopt;
}

std::optional<Failure> Shard::check_caps(std::uint32_t swarm, const PeerContact& contact) const {
    if (options_.max_peers_per_swarm != 0 && swarms_[swarm]->live() >= options_.max_peers_per_swarm)
        return Failure{"this swarm has as many peers as this tracker takes", kRetryMinutes};
    if (options_.max_peers_per_address != 0) {
        const auto count = addresses_.find(address_key(swarms_[swarm]->number, contact));
        if (count != addresses_.end() && count->second >= options_.max_peers_per_address)
            return Failure{"there are too many peers of this swarm at this address", kRetryMinutes};
    }
    return std::nullopt;
}

/// While peers join, whoever was there first must soon hear of them. A seed of a quiet swarm is told to wait
/// half the time that the swarm has been quiet; a leecher's announces also tell how far it is.
UnixSeconds Shard::interval_for(const AnnounceRequest& request, const PeerContact& contact,
                                const Swarm* swarm, UnixSeconds now) const {
    if (state_of(request) == PeerState::kLeecher) return options_.interval;
    const UnixSeconds quiet = swarm != nullptr && now > swarm->last_join ? now - swarm->last_join : 0;
    return std::max(shortest_interval(contact), std::min(quiet / 2, longest_interval(contact)));
}

UnixSeconds Shard::swarms_of(const PeerContact& contact) const {
    return static_cast<UnixSeconds>(std::max(0, context_.host_load.swarms(contact.address())));
}

/// Where peers join thousands of swarms at once, as they do when a fleet gets thousands of small torrents, a
/// seed of all of them is to announce about fifty times a second.
UnixSeconds Shard::shortest_interval(const PeerContact& contact) const {
    constexpr UnixSeconds kAnnouncesOfAHost = 50;
    return std::max(options_.interval,
                    std::min(swarms_of(contact) / kAnnouncesOfAHost, options_.max_interval));
}

/// A host that seeds thousands of torrents would do little else than announce: all its quiet ones together
/// are to do so about ten times a second.
UnixSeconds Shard::longest_interval(const PeerContact& contact) const {
    constexpr UnixSeconds kAnnouncesOfAHost = 10;
    constexpr UnixSeconds kLongest = 30 * 60;
    return std::max(options_.max_interval, std::min(swarms_of(contact) / kAnnouncesOfAHost, kLongest));
}

void Shard::sweep(UnixSeconds now) {
    std::erase_if(reported_until_, [&](const auto& report) {
        if (report.second >= now) return false;
        pool_[report.first].rate = {};
        return true;
    });
    for (const auto& swarm : swarms_) {
        if (!swarm) continue;
        swarm->stalled = 0;
        swarm->first_expiry = Swarm::kNever;
    }
    for (std::uint32_t place = 0; place < pool_.end(); ++place) {
        const Peer& peer = pool_[place];
        if (peer.state == PeerState::kFree) continue;
        if (peer.expires > now) {
            Swarm& swarm = *swarms_[peer.swarm];
            swarm.note_expiry(peer.expires);
            if (stalled(peer, now)) ++swarm.stalled;
        } else if (is_live(peer.state)) {
            move(place, PeerState::kLost, peer.site);
        } else if (peer.expires + options_.keep_lost <= now) {
            remove(place);
        }
    }
    std::size_t untold = 0;
    std::vector<std::uint32_t> kept;
    for (std::uint32_t i = 0; i < swarms_.size(); ++i) {
        if (!swarms_[i] || swarms_[i]->registered || !swarms_[i]->empty()) continue;
        const Swarm& swarm = *swarms_[i];
        // The other trackers would keep a torrent whose removal they never hear of, and what is registered
        // next must be later than the removal. While the others cannot be told, only so many wait.
        const bool waits = options_.tracker != 0 && swarm.registered_at != 0 &&
                           (swarm.unshared || swarm.registered_at >= now);
        if (waits && ++untold <= kMostUnsharedRemovals) continue;
        if (swarm.completed == 0 || swarm.name == kRetiredReleaseName ||
            swarm.last_active + options_.keep_empty_swarm <= now) {
            remove_swarm(i);
        } else {
            kept.push_back(i);
        }
    }
    if (std::ssize(kept) <= kMostKeptForCount) return;
    const auto rest = kept.begin() + kMostKeptForCount;
    std::nth_element(kept.begin(), rest, kept.end(), [this](std::uint32_t a, std::uint32_t b) {
        return swarms_[a]->last_active > swarms_[b]->last_active;
    });
    std::for_each(rest, kept.end(), [this](std::uint32_t index) { remove_swarm(index); });
}

std::uint32_t Shard::add_swarm(const InfoHash& info_hash, UnixSeconds now) {
    std::uint32_t index = 0;
    if (free_swarms_.empty()) {
        index = static_cast<std::uint32_t>(swarms_.size());
        swarms_.emplace_back();
    } else {
        index = free_swarms_.back();
        free_swarms_.pop_back();
    }
    swarms_[index] = std::make_unique<Swarm>();
    Swarm& swarm = *swarms_[index];
    swarm.info_hash = info_hash;
    swarm.number = next_swarm_number_++;
    swarm.created = swarm.last_active = swarm.last_join = now;
    context_.swarm_count.fetch_add(1);
    by_hash_.insert(swarm, index);
    mark_swarm_changed(index);
    return index;
}

void Shard::remove_swarm(std::uint32_t index) {
    if (options_.record_changes) removed_swarms_.push_back(swarms_[index]->number);
    // The next swarm in this place is listed anew: else the lists would grow while nobody takes them.
    if (swarms_[index]->changed) std::erase(changed_swarms_, index);
    if (swarms_[index]->unshared) std::erase(unshared_swarms_, index);
    context_.swarm_count.fetch_sub(1);
    by_hash_.erase(*swarms_[index]);
    swarms_[index].reset();
    free_swarms_.push_back(index);
}

std::uint32_t Shard::add_peer(std::uint32_t swarm, const PeerContact& contact, std::uint32_t key,
                              UnixSeconds now) {
    const std::uint32_t place = pool_.take();
    context_.peer_count.fetch_add(1);
    Peer& peer = pool_[place];
    const bool changed = peer.changed != 0;
    const bool stored = peer.stored != 0;
    const bool unshared = peer.unshared != 0;
    peer = Peer{};
    peer.changed = changed;
    peer.unshared = unshared && !merging_;  // else another tracker's peer would be told to it
    peer.stored = stored;
    peer.contact = contact;
    peer.key = key;
    peer.set_swarm(swarm);
    peer.first_seen = peer.last_seen = now;
    directory_.insert(place);
    count_address(peer, 1);
    return place;
}

void Shard::update(std::uint32_t place, const AnnounceRequest& request, const PeerContact& contact,
                   UnixSeconds now, UnixSeconds interval) {
    Peer& peer = pool_[place];
    Swarm& swarm = *swarms_[peer.swarm];
    const PeerState state = state_of(request);
    const UnixSeconds gap = now > peer.last_seen ? now - peer.last_seen : 0;
    bool changed = false;
    PeerContact reachable = peer.contact;
    reachable.take_addresses(contact);
    if (reachable != peer.contact) reachable = without_taken_ports(peer.swarm, reachable, now);
    const std::uint32_t key = request.key != 0 ? request.key : peer.key;
    if (reachable != peer.contact || key != peer.key) {
        // A new key alone is not worth a write: the address still tells who it is.
        changed = reachable != peer.contact;
        rename(place, reachable, key, now);
    }
    if (gap > 0) {
        const UnixSeconds phase = phase_of(peer.contact.peer_id);
        const auto begins = [&](UnixSeconds period) {
            return (now + phase) / period != (peer.last_seen + phase) / period;
        };
        if (options_.tracker != 0 && begins(share_period_)) share_refresh(place);
        if (begins(kRefreshPeriod)) share_peer(place);
        peer.stale = 1;
    }
    const bool unheard = completed_unheard(peer, request);
    if (state == PeerState::kLeecher && reports(place)) {
        peer.set_progress(false, gap);
    } else {
        update_progress(peer, request, gap);
    }
    peer.set_uploaded(request.uploaded);
    peer.paused = request.event == Event::kPaused;
    if (unheard || (request.event == Event::kCompleted && state == PeerState::kSeed && !peer.completed)) {
        count_completion(place);
        changed = true;
    }
    const bool pace_is_known = request.event != Event::kStarted && peer.first_seen != now;
    peer.expires = now + std::max({peer_lifetime(interval), lifetime_at_own_pace(peer, request.event, gap),
                                   pace_is_known ? 0 : lifetime_of_newcomer(contact.peer_id)});
    swarm.note_expiry(peer.expires);
    peer.last_seen = now;
    peer.heard_here = 1;
    swarm.last_active = now;
    const std::uint16_t site = context_.sites.size() == 0 ? 0 : context_.sites.of(peer.contact.address());
    if (peer.state != state || peer.site != site) move(place, state, site);
    if (changed) mark_peer_changed(place);
}

void Shard::update_progress(Peer& peer, const AnnounceRequest& request, UnixSeconds gap) {
    const std::uint64_t left = request.left.value_or(0);
    if (gap > 0) {
        const bool seeding = state_of(request) == PeerState::kSeed && peer.state == PeerState::kSeed;
        const std::uint64_t down = peer.left > left ? peer.left - left : 0;
        const std::uint64_t uploaded = std::min(request.uploaded, Peer::kMostUploaded);
        const std::uint64_t up = uploaded > peer.uploaded ? uploaded - peer.uploaded : 0;
        const bool is_measured = seeding || (request.left && peer.left_known);
        peer.rate = is_measured ? CompactRate(seeding ? up : down, gap) : CompactRate();
    }
    estimate_size(peer, request);
    peer.set_progress(request.left && (left < peer.left || !peer.left_known), gap);
    peer.set_left(left);
    peer.left_known = request.left.has_value();
}

bool Shard::completed_unheard(const Peer& peer, const AnnounceRequest& request) const {
    if (options_.tracker == 0 || peer.completed || request.event == Event::kStarted) return false;
    return request.left == 0u && peer.left_known && peer.left > 0;
}

void Shard::count_completion(std::uint32_t place) {
    Peer& peer = pool_[place];
    Swarm& swarm = *swarms_[peer.swarm];
    peer.completed = 1;
    peer.counted = 1;
    ++swarm.completed;
    ++swarm.completed_here;
    swarm.counted_here = true;
    mark_swarm_changed(peer.swarm);
}

void Shard::estimate_size(Peer& peer, const AnnounceRequest& request) {
    const bool first = request.left && !peer.left_known;
    if (!first && (peer.claims == 0 || request.left == peer.left)) return;
    SizeEstimate& estimate = swarms_[peer.swarm]->estimate;
    const std::uint64_t before = estimate.bytes();
    const bool has_begun = request.left && peer.left_known && *request.left < peer.left;
    // What a peer said before its download began stays counted.
    if (peer.claims != 0 && !has_begun) estimate.withdraw(peer.left);
    // A partial seed has all that it wants: what it lacks is less than the size.
    peer.claims = request.left && !has_begun && request.event != Event::kPaused;
    if (peer.claims != 0) estimate.add(*request.left);
    if (estimate.bytes() != before) mark_swarm_changed(peer.swarm);
}

PeerContact Shard::without_taken_ports(std::uint32_t swarm, PeerContact contact, UnixSeconds now) const {
    const PeerName name{swarm, 0, contact};
    const auto taken = [&](std::uint32_t holder) {
        if (holder == PeerPool::kNone || pool_[holder].contact.peer_id == contact.peer_id) return false;
        return is_live(pool_[holder].state) && pool_[holder].expires > now;
    };
    const bool taken4 = taken(directory_.find_by_endpoint4(name));
    const bool taken6 = taken(directory_.find_by_endpoint6(name));
    if (taken4) contact.port4 = 0;
    if (taken6) contact.port6 = 0;
    return contact;
}

void Shard::replace_holders(const PeerName& name, UnixSeconds now) {
    const auto replace = [&](std::uint32_t place) {
        if (place == PeerPool::kNone) return;
        Peer& peer = pool_[place];
        const Swarm& swarm = *swarms_[peer.swarm];
        if (swarm.count(PeerState::kReplaced) >= swarm.live() + kMostReplaced) return remove(place);
        share_removal(peer);
        directory_.erase(place);
        count_address(peer, -1);
        peer.contact.port4 = peer.contact.port6 = 0;
        peer.expires = now;
        directory_.insert(place);
        move(place, PeerState::kReplaced, peer.site);
    };
    replace(directory_.find_by_endpoint4(name));
    replace(directory_.find_by_endpoint6(name));
}

void Shard::rename(std::uint32_t place, const PeerContact& contact, std::uint32_t key, UnixSeconds now) {
    Peer& peer = pool_[place];
    directory_.erase(place);
    const PeerName name{peer.swarm, key, contact};
    for (std::uint32_t other = 0; (other = directory_.find(name)) != PeerPool::kNone;) remove(other);
    replace_holders(name, now);
    count_address(peer, -1);
    if (contact.address() != peer.contact.address()) share_removal(peer);
    peer.contact = contact;
    peer.key = key;
    if (peer.state != PeerState::kFree)
        swarms_[peer.swarm]->list(peer.site, peer.state).set(peer.position, {place, contact});
    count_address(peer, 1);
    directory_.insert(place);
}

void Shard::count_address(const Peer& peer, int change) {
    context_.host_load.add(peer.contact.address(), change);
    if (options_.max_peers_per_address == 0) return;
    const std::uint64_t key = address_key(swarms_[peer.swarm]->number, peer.contact);
    if (change > 0) {
        ++addresses_[key];
    } else if (const auto count = addresses_.find(key); count != addresses_.end() && --count->second == 0) {
        addresses_.erase(count);
    }
}

void Shard::move(std::uint32_t place, PeerState state, std::uint16_t site) {
    Peer& peer = pool_[place];
    Swarm& swarm = *swarms_[peer.swarm];
    if (peer.state != PeerState::kFree) {
        const std::uint32_t moved = swarm.list(peer.site, peer.state).remove(peer.position);
        pool_[moved].position = peer.position;
        --swarm.totals[index_of(peer.state)];
    }
    if (state != PeerState::kLeecher && reports(place)) reported_until_.erase(place);
    peer.state = state;
    peer.site = site;
    if (state != PeerState::kFree) {
        peer.position = swarm.list(site, state).add({place, peer.contact});
        ++swarm.totals[index_of(state)];
    }
    mark_peer_changed(place);
}

void Shard::remove(std::uint32_t place) {
    const Peer& peer = pool_[place];
    if (peer.claims != 0) swarms_[peer.swarm]->estimate.withdraw(peer.left);
    if (peer.state != PeerState::kReplaced) share_removal(peer);
    if (peer.counted != 0 && options_.tracker != 0) {
        counted_and_gone_.push_back(
            {swarms_[peer.swarm]->number, peer.contact.peer_id, peer.contact.address()});
        if (counted_and_gone_.size() > kMostCountedAndGone) counted_and_gone_.pop_front();
    }
    directory_.erase(place);
    if (peer.state != PeerState::kReplaced) count_address(peer, -1);
    move(place, PeerState::kFree, 0);
    pool_.give_back(place);
    context_.peer_count.fetch_sub(1);
}

void Shard::mark_peer_changed(std::uint32_t place) {
    share_peer(place);
    store_peer(place);
}

void Shard::store_peer(std::uint32_t place) {
    Peer& peer = pool_[place];
    if (!options_.record_changes || peer.changed) return;
    peer.changed = 1;
    changed_peers_.push_back(place);
}

void Shard::mark_swarm_changed(std::uint32_t index) {
    share_swarm(index);
    Swarm& swarm = *swarms_[index];
    if (!options_.record_changes || swarm.changed) return;
    swarm.changed = true;
    changed_swarms_.push_back(index);
}

void Shard::share_peer(std::uint32_t place) {
    share_refresh(place);
    if (!merging_) pool_[place].news = 1;
}

void Shard::share_refresh(std::uint32_t place) {
    Peer& peer = pool_[place];
    if (options_.tracker == 0 || merging_ || peer.unshared) return;
    peer.news = 0;
    peer.unshared = 1;
    unshared_peers_.push_back(place);
}

void Shard::share_swarm(std::uint32_t index) {
    Swarm& swarm = *swarms_[index];
    if (options_.tracker == 0 || merging_ || swarm.unshared) return;
    swarm.unshared = true;
    unshared_swarms_.push_back(index);
}

void Shard::share_removal(const Peer& peer) {
    if (options_.tracker == 0 || merging_) return;
    unshared_removals_.push_back({0, swarms_[peer.swarm]->info_hash, peer.contact, peer.last_seen,
                                  peer.counted != 0 ? options_.tracker : 0});
    if (unshared_removals_.size() > kMostUnsharedRemovals) unshared_removals_.pop_front();
}

Shard::Reads Shard::reads(Step step, const InfoHash& info_hash, const PeerContact& contact) const {
    if (step == Step::kIndex) return {by_hash_.memory(info_hash)};
    const auto* const entry = by_hash_.guess(info_hash);
    if (entry == nullptr) return {};
    return step == Step::kSwarm ? swarm_reads(*entry, contact) : peer_reads(*entry, contact);
}

const SwarmIndex::Entry* Shard::find_and_prefetch(const InfoHash& info_hash,
                                                  const PeerContact& contact) const {
    if (context_.fits_in_cache()) return by_hash_.find(info_hash);
    const auto* const entry = by_hash_.guess(info_hash);
    if (entry == nullptr) return nullptr;
    for (const Memory memory : swarm_reads(*entry, contact)) prefetch(memory);
    for (const Memory memory : peer_reads(*entry, contact)) prefetch(memory);
    return entry->swarm->info_hash == info_hash ? entry : by_hash_.find(info_hash);
}

Shard::Reads Shard::swarm_reads(const SwarmIndex::Entry& entry, const PeerContact& contact) const {
    return {directory_.memory({entry.index, 0, contact}), entry.swarm->memory_of_an_announce(),
            memory_of(swarms_[entry.index])};
}

Shard::Reads Shard::peer_reads(const SwarmIndex::Entry& entry, const PeerContact& contact) const {
    const std::uint32_t place = directory_.guess({entry.index, 0, contact});
    const PeerLists& lists = entry.swarm->sites[0];
    return {place == PeerPool::kNone ? Memory{} : memory_of(pool_[place]),
            lists[index_of(PeerState::kSeed)].memory(), lists[index_of(PeerState::kLeecher)].memory()};
}

}  // namespace shoal::tracker
