#include "tracker/swarm/prefetch.hpp"
#include "tracker/swarm/shard.hpp"

namespace shoal::tracker {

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
