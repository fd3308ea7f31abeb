#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>

#include "client/policy/zones/zone_message.hpp"

namespace shoal::policy {

/// If all zones took each new piece from the zone in which it appears, that zone would upload a copy for each
/// of them. So every piece has one zone, chosen by rendezvous hashing, that takes it from that *source zone*.
/// The others take it from there.
class ZoneTurns {
  public:
    static constexpr std::size_t kMaxZones = 1024;

    void set_own(ZoneId zone) { own_ = zone; }
    /// Returns whether the zone is new.
    bool add(ZoneId zone) {
        return zone != 0 && zone != own_ && zones_.size() < kMaxZones && zones_.insert(zone).second;
    }
    /// This host has seen a piece in that zone before it saw it in any other.
    void count_first(ZoneId zone);

    /// The other zones that this host has heard of.
    [[nodiscard]] const std::set<ZoneId>& zones() const { return zones_; }
    /// 0 unless one zone has clearly been first more often than any other.
    [[nodiscard]] ZoneId source() const { return source_; }
    [[nodiscard]] bool is_own_turn(PieceIndex piece) const;

  private:
    ZoneId own_ = 0;
    ZoneId source_ = 0;
    std::set<ZoneId> zones_;
    std::map<ZoneId, std::uint32_t> firsts_;
};

}  // namespace shoal::policy
