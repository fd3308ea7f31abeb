#pragma once

#include <cstdint>
#include <cstring>
#include <vector>

#include "tracker/swarm/peer_pool.hpp"
#include "tracker/swarm/prefetch.hpp"

namespace shoal::tracker {

/// What the indexes know a peer by.
struct PeerName {
    std::uint32_t swarm;
    std::uint32_t key;
    const PeerContact& contact;
};

/// Finds a shard's peers: open addressing over the numbers of the pool, four bytes an entry.
///
/// The bits of an entry that no number needs yet hold a part of the hash. So a search reads hardly any peer
/// but the one that it finds.
///
/// @tparam Rule  `applies(PeerName)`: is that peer in the index; `hash(PeerName)`; `equal(PeerName,
/// PeerName)`
template <class Rule>
class PeerIndex {
  public:
    explicit PeerIndex(const PeerPool& pool) : pool_(pool) {}

    [[nodiscard]] std::uint32_t find(const PeerName& name) const {
        return search(name, [&](std::uint32_t place) { return Rule::equal(name_of(place), name); });
    }
    /// As find(), but it reads no peer. Now and then it gives another peer.
    [[nodiscard]] std::uint32_t guess(const PeerName& name) const {
        return search(name, [](std::uint32_t) { return true; });
    }
    /// Where guess() begins to read.
    [[nodiscard]] Memory memory(const PeerName& name) const {
        return slots_.empty() ? Memory{} : memory_of(slots_[Rule::hash(name) & mask()]);
    }

    void insert(std::uint32_t place) {
        if (!Rule::applies(name_of(place))) return;
        if ((count_ + 1) * 5 > slots_.size() * 4) grow();  // at most 80 % full
        while (place >= place_bits_) widen_places();
        put(place);
        ++count_;
    }

    void erase(std::uint32_t place) {
        if (!Rule::applies(name_of(place))) return;
        std::size_t hole = home(place);
        while ((slots_[hole] & place_bits_) != place) hole = (hole + 1) & mask();
        // Linear probing without tombstones: move back whatever the hole would cut off from its home.
        for (std::size_t i = (hole + 1) & mask(); slots_[i] != PeerPool::kNone; i = (i + 1) & mask()) {
            const std::size_t wanted = home(slots_[i] & place_bits_);
            if (((i - wanted) & mask()) >= ((i - hole) & mask())) {
                slots_[hole] = slots_[i];
                hole = i;
            }
        }
        slots_[hole] = PeerPool::kNone;
        --count_;
    }

  private:
    [[nodiscard]] std::size_t mask() const { return slots_.size() - 1; }

    [[nodiscard]] PeerName name_of(std::uint32_t place) const {
        const Peer& peer = pool_[place];
        return {peer.swarm, peer.key, peer.contact};
    }
    [[nodiscard]] std::size_t home(std::uint32_t place) const { return Rule::hash(name_of(place)) & mask(); }

    [[nodiscard]] std::uint32_t tag_of(std::uint64_t hash) const {
        return static_cast<std::uint32_t>(hash >> 32) & ~place_bits_;
    }

    template <class Fits>
    [[nodiscard]] std::uint32_t search(const PeerName& name, Fits fits) const {
        if (slots_.empty() || !Rule::applies(name)) return PeerPool::kNone;
        const std::size_t hash = Rule::hash(name);
        for (std::size_t i = hash & mask(); slots_[i] != PeerPool::kNone; i = (i + 1) & mask()) {
            const std::uint32_t place = slots_[i] & place_bits_;
            if ((slots_[i] & ~place_bits_) == tag_of(hash) && fits(place)) return place;
        }
        return PeerPool::kNone;
    }

    /// Takes the lowest bit of each tag for the places.
    void widen_places() {
        const std::uint32_t bit = place_bits_ + 1;
        for (std::uint32_t& slot : slots_) {
            if (slot != PeerPool::kNone) slot &= ~bit;
        }
        place_bits_ |= bit;
    }

    void put(std::uint32_t place) {
        const std::size_t hash = Rule::hash(name_of(place));
        std::size_t i = hash & mask();
        while (slots_[i] != PeerPool::kNone) i = (i + 1) & mask();
        slots_[i] = tag_of(hash) | place;
    }

    void grow() {
        std::vector<std::uint32_t> old(slots_.empty() ? 16 : slots_.size() * 2, PeerPool::kNone);
        old.swap(slots_);
        for (const std::uint32_t slot : old) {
            if (slot != PeerPool::kNone) put(slot & place_bits_);
        }
    }

    const PeerPool& pool_;
    std::vector<std::uint32_t> slots_;
    std::size_t count_ = 0;
    /// A mask of the low bits. Each place is less than it, so no entry looks like an empty slot.
    std::uint32_t place_bits_ = 0xff;
};

}  // namespace shoal::tracker
