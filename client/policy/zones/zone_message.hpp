#pragma once

#include <cstdint>
#include <functional>
#include <tuple>
#include <vector>

#include "client/policy/types.hpp"

/// A *local* peer is in this host's zone, and a *remote* peer is in another one. See docs/dev/fan-out.md.
namespace shoal::policy {

/// Stands for this host where a PeerId is expected.
inline constexpr PeerId kThisHost = 0;

/// Returns whether a peer, or kThisHost, has a piece.
using HasPiece = std::function<bool(PeerId, PieceIndex)>;

/// A host's view of the leader of its zone.
struct Leadership {
    std::uint32_t term = 0;  ///< increases whenever a leader is lost
    bool complete = false;   ///< the leader has all pieces
    HostId host = 0;         ///< 0: this term has no leader yet
    std::uint32_t heartbeat = 0;
    bool busy = false;  ///< the leader transfers content, or awaits an import

    /// The greater one wins.
    [[nodiscard]] auto rank() const { return std::tuple(term, complete, host); }
    bool operator==(const Leadership&) const = default;
};

/// The numbers of the kinds are part of the wire protocol.
struct ZoneMessage {
    enum class Kind : std::uint8_t {
        // Between local peers.
        kLeader = 0,
        kAsk = 1,        ///< to the leader: the sender could import the piece
        kAskAsLast = 2,  ///< the same, but it is another zone's turn to take the piece first; see ZoneTurns
        kGrant = 3,
        kDeny = 4,
        kClaim = 5,      ///< to the leader: the sender is already downloading the piece from another zone
        kReturn = 6,     ///< to the leader: the sender has no source for the piece any more
        kInvite = 7,     ///< from the leader: ask for the piece even if a local peer has it
        kOtherZone = 8,  ///< to and from the leader: `value` is a ZoneId that takes part
        // Between remote peers.
        kShowPiece = 9,  ///< asks for a HAVE
        kShowAll = 10,   ///< asks for a bitfield
        kShowNone = 11,  ///< asks for HAVE_NONE
        kMode = 12,      ///< `value` is the sender's ZoneMode
        kReserved = 13,  ///< `value` is 1 while the sender needs its link for its own zone
        // Between local peers, and from a slow host to its remote ones.
        kSlowHost = 14  ///< see SlowHosts
    };

    Kind kind = Kind::kLeader;
    PieceIndex piece = 0;
    std::uint32_t value = 0;  ///< in an ask: microseconds from a grant to the first block; 0 if unknown
    Leadership leadership{};

    bool operator==(const ZoneMessage&) const = default;
};

/// How a host downloads from remote peers.
enum class ZoneMode : std::uint8_t {
    kOpen = 0,       ///< as from any other peer
    kImporting = 1,  ///< only the pieces that its leader grants, and those that a rationing origin offers
    kSupplied = 2    ///< its leader has all pieces, so it needs no offers either
};

struct AddressedMessage {
    PeerId to = 0;
    ZoneMessage message;
};
using ZoneOutbox = std::vector<AddressedMessage>;

}  // namespace shoal::policy
