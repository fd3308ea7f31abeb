#include "tracker/swarm/swarm_index.hpp"

#include <utility>

namespace shoal::tracker {

void SwarmIndex::insert(const Swarm& swarm, std::uint32_t index) {
    if ((count_ + 1) * 4 > slots_.size() * 3) {  // at most 75 % full
        for (const Entry& entry : std::exchange(slots_, std::vector<Entry>(slots_.size() * 2))) {
            if (entry.swarm != nullptr) put(entry);
        }
    }
    put({&swarm, index, hash_of(swarm.info_hash)});
    ++count_;
}

void SwarmIndex::erase(const Swarm& swarm) {
    std::size_t hole = hash_of(swarm.info_hash) & mask();
    while (slots_[hole].swarm != &swarm) hole = (hole + 1) & mask();
    // There are no tombstones: whatever the hole would cut off from its home moves back.
    for (std::size_t i = (hole + 1) & mask(); slots_[i].swarm != nullptr; i = (i + 1) & mask()) {
        if (((i - slots_[i].hash) & mask()) >= ((i - hole) & mask())) {
            slots_[hole] = slots_[i];
            hole = i;
        }
    }
    slots_[hole] = {};
    --count_;
}

void SwarmIndex::put(const Entry& entry) {
    std::size_t i = entry.hash & mask();
    while (slots_[i].swarm != nullptr) i = (i + 1) & mask();
    slots_[i] = entry;
}

}  // namespace shoal::tracker
