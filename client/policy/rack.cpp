#include "client/policy/rack.hpp"

#include <algorithm>

#include "client/policy/rendezvous.hpp"

namespace shoal::policy {

void RackNeighbours::mate_joined(PeerId peer, bool known, TimePoint now) {
    left(peer);
    mates_.push_back(peer);
    if (!known) last_mate_ = now;
}

void RackNeighbours::outsider_joined(PeerId peer, std::uint64_t host) {
    left(peer);
    others_.emplace(mix_bits(self_ ^ host), peer);
}

void RackNeighbours::left(PeerId peer) {
    std::erase(mates_, peer);
    std::erase_if(others_, [peer](const auto& other) { return other.second == peer; });
}

std::uint32_t RackNeighbours::others_wanted() const {
    // A host without racks has as many neighbours that dial it as it dials. Each neighbour in the rack
    // replaces four of those: half a dozen of them pass on what comes in.
    const std::uint32_t all = 2 * options_.connections;
    const auto replaced = static_cast<std::uint32_t>(4 * mates_.size());
    return std::max(options_.outside, all - std::min(all, replaced));
}

std::vector<PeerId> RackNeighbours::too_many() const {
    std::vector<PeerId> surplus;
    std::uint32_t place = 0;
    for (const auto& [rank, peer] : others_) {
        if (++place > others_wanted()) surplus.push_back(peer);
    }
    return surplus;
}

bool RackNeighbours::settled(TimePoint now) const {
    return !mates_.empty() && now - last_mate_ >= options_.settled;
}

std::uint32_t RackNeighbours::missing() const {
    const auto others = static_cast<std::uint32_t>(others_.size());
    // Of its best ones some have better ones: a host is content with half.
    const std::uint32_t fewest = (options_.outside + 1) / 2;
    return fewest - std::min(fewest, others);
}

}  // namespace shoal::policy
