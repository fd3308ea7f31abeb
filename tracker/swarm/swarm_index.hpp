#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "tracker/model/id.hpp"
#include "tracker/swarm/prefetch.hpp"
#include "tracker/swarm/swarm.hpp"

namespace shoal::tracker {

/// Finds a shard's swarms by their info-hashes.
///
/// It uses open addressing, so a search reads one cache line and then the swarm. A map of nodes reads four
/// lines, one after the other.
class SwarmIndex {
  public:
    struct Entry {
        const Swarm* swarm = nullptr;  ///< none: the slot is empty
        std::uint32_t index = 0;       ///< in the shard's list of swarms
        std::uint32_t hash = 0;
    };

    /// Null where there is none. The entry lasts until the next insert() or erase().
    [[nodiscard]] const Entry* find(const InfoHash& info_hash) const {
        return search(info_hash, [&](const Swarm& swarm) { return swarm.info_hash == info_hash; });
    }
    /// As find(), but it reads no swarm. Very rarely it gives another swarm's entry.
    [[nodiscard]] const Entry* guess(const InfoHash& info_hash) const {
        return search(info_hash, [](const Swarm&) { return true; });
    }
    /// Where guess() begins to read.
    [[nodiscard]] Memory memory(const InfoHash& info_hash) const {
        return memory_of(slots_[hash_of(info_hash) & mask()]);
    }

    /// @param swarm  is not in the index yet, and stays at its address until it is erased
    void insert(const Swarm& swarm, std::uint32_t index);
    /// @param swarm  is in the index
    void erase(const Swarm& swarm);

  private:
    static std::uint32_t hash_of(const InfoHash& info_hash) {
        return static_cast<std::uint32_t>(std::hash<InfoHash>{}(info_hash));
    }
    [[nodiscard]] std::size_t mask() const { return slots_.size() - 1; }

    template <class Fits>
    [[nodiscard]] const Entry* search(const InfoHash& info_hash, Fits fits) const {
        const std::uint32_t hash = hash_of(info_hash);
        for (std::size_t i = hash & mask(); slots_[i].swarm != nullptr; i = (i + 1) & mask()) {
            if (slots_[i].hash == hash && fits(*slots_[i].swarm)) return &slots_[i];
        }
        return nullptr;
    }
    void put(const Entry& entry);

    std::vector<Entry> slots_ = std::vector<Entry>(4);  ///< a power of two
    std::size_t count_ = 0;
};

}  // namespace shoal::tracker
