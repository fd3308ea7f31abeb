#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "client/policy/types.hpp"
#include "client/policy/wanted_pieces.hpp"

namespace shoal::policy {

/// Which pieces a host fetches from other racks, and from whom.
///
/// The hosts of a rack (mates) soon have the same pieces and lack the same ones. Left alone, several of them
/// fetch each of those over the uplink that they share. So mates divide the pieces by rendezvous hashing:
/// each imports its own share, and gets the rest inside the rack. Mates need not all know each other. A piece
/// then comes in more than once, but every host has a path to a mate that imports it.
class RackImports {
  public:
    /// With fewer mates a host's share is so large that slots (see Suppliers) bring it better.
    static constexpr std::size_t kFewestMates = 2;
    /// Imports under way at a time.
    static constexpr std::size_t kAtOnce = 3;
    /// A mate that has so many pieces fewer than this host is dead, slow or late: the others take its share
    /// until it has made up half of that.
    static constexpr std::uint32_t kBehind = 32;

    struct Import {
        PeerId from;
        PieceIndex piece;
        bool operator==(const Import&) const = default;
    };

    /// What the neighbours have.
    struct PeerPieces {
        std::function<bool(PeerId, PieceIndex)> has;
        std::function<std::uint32_t(PeerId)> count;
    };

    /// @param self    the number by which mates know this host
    /// @param wanted  of this host; outlives this
    RackImports(std::uint64_t self, const WantedPieces& wanted, PeerPieces peers)
        : self_(self), wanted_(wanted), peers_(std::move(peers)) {}

    /// @param host  its `self`
    void mate_joined(PeerId peer, std::uint64_t host);
    void outsider_joined(PeerId peer) { outsiders_.try_emplace(peer); }
    void left(PeerId peer);
    /// The peer has one more piece.
    void announced(PeerId peer, PieceIndex piece);
    /// A peer told of many pieces at once.
    void announced_many() { stale_ = true; }
    /// A block came from the peer.
    void received(PeerId peer);
    void verified(PieceIndex piece);
    /// About once a second.
    void tick();

    /// Whether the host takes nothing from outsiders but its imports. It takes anything from anybody where it
    /// has few mates, and for a while after its mates have brought nothing for a whole tick.
    [[nodiscard]] bool divides() const { return keeping_up_ >= kFewestMates && unaided_ticks_ == 0; }
    /// What is to be asked for now.
    [[nodiscard]] std::vector<Import> take_imports();
    /// Whether take_imports() has named it, and it is still awaited.
    [[nodiscard]] bool awaits(Import import) const;

  private:
    struct Mate {
        std::uint64_t host = 0;
        bool keeps_up = false;
    };
    struct Outsider {
        std::vector<PieceIndex> imports;  ///< under way
        std::uint64_t asked = 0;          ///< the number of its last import
        std::uint32_t heard = 0;          ///< pieces that were here when it last moved
        bool moved = false;               ///< since the last tick
        bool stalled = false;             ///< it is asked only for what no other outsider has
    };

    void judge_mates();
    void give_up(Outsider& outsider);
    [[nodiscard]] bool is_ours(PieceIndex piece) const;
    [[nodiscard]] std::size_t under_way() const;
    [[nodiscard]] bool is_under_way(PieceIndex piece) const;
    [[nodiscard]] std::pair<const PeerId, Outsider>* source_of(PieceIndex piece);
    [[nodiscard]] bool outsiders_have_more();

    std::uint64_t self_;
    const WantedPieces& wanted_;
    PeerPieces peers_;
    std::map<PeerId, Mate> mates_;
    std::map<PeerId, Outsider> outsiders_;
    std::size_t keeping_up_ = 0;         ///< mates
    std::deque<PieceIndex> candidates_;  ///< each is judged when its turn comes
    bool stale_ = false;                 ///< any piece may be a candidate
    std::uint64_t imports_ = 0;          ///< so far
    bool fed_ = true;                    ///< a block came since the last tick
    int unaided_ticks_ = 0;              ///< until the host relies on its mates again
};

}  // namespace shoal::policy
