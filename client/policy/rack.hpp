#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Which connections of a leecher leave its rack. A rack's uplink is shared by all of its hosts: where
/// everybody is everybody's neighbour, most of what they exchange goes through it, and each piece comes in
/// many times. So a host that has neighbours in its own rack keeps few elsewhere: enough to bring each piece
/// in, and to keep the racks connected.
///
/// Both ends of a connection give it the same rank, by lot, and each keeps its best ones (as in BEP 40). If
/// hosts kept their oldest ones, the rack that starts first would serve all others through its one uplink.
class RackNeighbours {
  public:
    struct Options {
        std::uint32_t connections = 14;  ///< that a host dials until it has
        std::uint32_t outside = 8;       ///< neighbours in other racks, where it has many in its own
        /// No new neighbour in the rack for so long: there are no more.
        Duration settled = std::chrono::seconds(20);
    };

    /// @param self  the number by which other hosts know this one
    RackNeighbours(std::uint64_t self, Options options, TimePoint now)
        : self_(self), options_(options), last_mate_(now) {}

    /// A host of this rack. @param known  it was connected before: it tells nothing about whether there are
    /// more
    void mate_joined(PeerId peer, bool known, TimePoint now);
    /// @param host  its `self`
    void outsider_joined(PeerId peer, std::uint64_t host);
    void left(PeerId peer);

    /// Those of other racks that are too many; they still count until they left.
    [[nodiscard]] std::vector<PeerId> too_many() const;
    /// How many of other racks to keep.
    [[nodiscard]] std::uint32_t others_wanted() const;
    /// Everybody in our rack is found: dialling finds nobody to keep, but where too few leave the rack.
    [[nodiscard]] bool settled(TimePoint now) const;
    /// So many connections to other racks are missing where dialling has settled.
    [[nodiscard]] std::uint32_t missing() const;

  private:
    std::uint64_t self_;
    Options options_;
    std::vector<PeerId> mates_;
    std::multimap<std::uint64_t, PeerId> others_;  ///< by rank, the best first
    TimePoint last_mate_;
};

}  // namespace shoal::policy
