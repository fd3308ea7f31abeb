#include "client/policy/zones/zone_turns.hpp"

#include <algorithm>

#include "client/policy/rendezvous.hpp"

namespace shoal::policy {

void ZoneTurns::count_first(ZoneId zone) {
    ++firsts_[zone];
    const auto most = std::ranges::max_element(firsts_, {}, [](const auto& entry) { return entry.second; });
    const bool clearly = std::ranges::all_of(firsts_, [&](const auto& other) {
        return other.first == most->first || 3 * other.second <= 2 * most->second;
    });
    source_ = clearly ? most->first : 0;
}

bool ZoneTurns::is_own_turn(PieceIndex piece) const {
    const std::uint64_t own = rendezvous_weight(own_, piece);
    return std::ranges::none_of(
        zones_, [&](ZoneId zone) { return zone != source_ && rendezvous_weight(zone, piece) > own; });
}

}  // namespace shoal::policy
