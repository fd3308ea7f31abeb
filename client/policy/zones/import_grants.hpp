#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "client/policy/zones/zone_message.hpp"

namespace shoal::policy {

/// The leader's side of imports: it lets one host import each piece that the zone lacks.
///
/// The importers are the leader and its local peers. They share a window, which keeps the zone's uplink busy
/// without dividing it among so many pieces that all of them are late. A grant lasts until a second host has
/// the piece, so that a host which receives or forwards slowly is noticed and replaced.
class ImportGrants {
  public:
    /// @param peers  the responsive local peers; this and `outbox` outlive this object
    ImportGrants(const std::vector<PeerId>& peers, HasPiece has, ZoneOutbox& outbox)
        : peers_(peers), has_(std::move(has)), outbox_(outbox) {}

    void begin(std::uint32_t pieces) { pieces_ = pieces; }
    /// This host has become the leader, and the importers are about to claim what they are downloading.
    void restart();
    /// Sends the open invitations to a peer that has begun to follow this leader.
    void greet(PeerId peer);
    void left(PeerId peer);
    /// Takes an ask, a claim or a return.
    void receive(PeerId peer, const ZoneMessage& message, TimePoint now);
    /// A local peer, or kThisHost, has got a piece.
    void announced(PeerId peer, PieceIndex piece, TimePoint now);
    /// This host, a rationing origin, has given the piece to another zone. Its own zone is to import it from
    /// there, because the origin's link is needed for other pieces.
    void exported(PieceIndex piece);
    /// Rationing has ended, so the zone can get those pieces from this host.
    void forget_exports() { invited_.clear(); }
    /// About once a second.
    void tick(TimePoint now);
    /// Grants what the window allows.
    void grant(TimePoint now);

    [[nodiscard]] bool awaits_imports() const { return in_flight_ > 0; }
    /// Whether this host has imported a piece that no other one has yet.
    [[nodiscard]] bool has_unshared_imports() const {
        const auto own = importers_.find(kThisHost);
        return own != importers_.end() && own->second.unshared > 0;
    }

  private:
    struct Ask {
        PeerId peer = 0;
        PieceIndex piece = 0;
        bool as_last = false;
        TimePoint since;
    };
    struct Grant {
        PeerId peer = 0;
        TimePoint since;  ///< of the grant, and then of the arrival
        bool arrived = false;
        bool claimed = false;
    };
    struct Importer {
        std::size_t in_flight = 0;
        std::size_t unshared = 0;  ///< pieces that have arrived, and that no other host has yet
        TimePoint asked{};
        TimePoint last_arrival{};
        TimePoint rests_until{};
        unsigned timeouts = 0;
        bool proven = false;  ///< its last import arrived in time
    };
    using Grants = std::map<PieceIndex, Grant>;

    void take_ask(PeerId peer, const ZoneMessage& message, TimePoint now);
    void add_grant(PeerId peer, PieceIndex piece, TimePoint now);
    void arrive(Grants::iterator grant, TimePoint now);
    Grants::iterator remove_grant(Grants::iterator grant);
    /// Ends the peer's grants, and invites the others to ask for those pieces.
    void revoke_all(PeerId peer);
    void invite(PieceIndex piece);
    void deny_asks_for(PieceIndex piece);
    [[nodiscard]] bool is_late(const Grant& grant, TimePoint now) const;
    [[nodiscard]] bool another_peer_has(PieceIndex piece, PeerId except) const;
    [[nodiscard]] std::size_t window(TimePoint now);
    [[nodiscard]] std::optional<Ask> next_ask(std::size_t window, TimePoint now);

    const std::vector<PeerId>& peers_;
    HasPiece has_;
    ZoneOutbox& outbox_;
    std::uint32_t pieces_ = 0;
    std::vector<Ask> asks_;  ///< the oldest first
    Grants grants_;
    std::size_t in_flight_ = 0;
    std::map<PeerId, Importer> importers_;
    std::set<PieceIndex> invited_;    ///< these are granted even if a host of the zone has them
    Duration usual_{0};               ///< from a grant to the arrival, smoothed
    unsigned timeouts_in_a_row_ = 0;  ///< without any arrival between them
    TimePoint last_shared_{};         ///< when a host last got a piece from within the zone
    TimePoint ignores_turns_until_{};
    Duration latency_{0};             ///< the least that an importer has reported
    std::deque<TimePoint> arrivals_;  ///< the recent ones
};

}  // namespace shoal::policy
