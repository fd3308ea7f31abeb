#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/policy/falling_behind.hpp"
#include "client/policy/patience.hpp"
#include "client/policy/served_peers.hpp"
#include "client/policy/types.hpp"
#include "client/policy/wanted_pieces.hpp"

namespace shoal::policy {

/// By whom a host that downloads is served: by kEqualSlots neighbours at a time, as many as it serves itself.
/// It declines the slots of others, and asks for one again when it has room.
class Suppliers {
  public:
    static constexpr std::uint32_t kBehind = 5;  ///< pieces, see compare_with()
    static constexpr std::uint32_t kFarBehind = 20;
    static constexpr int kSlowRest = 10;  ///< ticks for which a slow supplier is not asked again

    enum class Need {
        kNone,  ///< of a slot, now
        kOne,
        kUrgent  ///< no neighbour has offered it a free one
    };
    struct Answer {
        PeerId peer;
        Need need;
    };

    /// @param has  whether a peer has a piece
    explicit Suppliers(std::function<bool(PeerId, PieceIndex)> has) : has_(std::move(has)) {}

    void begin(const Layout& layout);
    /// @param equal  it gives its slots away as ServedPeers has it; others only bring pieces
    void joined(PeerId peer, bool equal);
    void left(PeerId peer);
    /// The host takes no slot of a peer that is barred.
    void bar(PeerId peer, bool barred);

    /// The peer offers a slot. @return whether it is taken
    bool offered(PeerId peer);
    /// Its slot is gone.
    void revoked(PeerId peer);
    /// It has one more piece.
    void announced(PeerId peer, PieceIndex piece);
    /// It told of many pieces at once.
    void announced_many(PeerId peer);

    // What is under way between this host and the peer.
    void asked(PeerId peer, PieceIndex piece);
    void refused(PeerId peer, PieceIndex piece);
    void received(PeerId peer, PieceIndex piece, std::uint32_t start);
    /// Also notices who of them brings nothing while the others bring much.
    void verified(PieceIndex piece);
    void failed(PieceIndex piece);
    /// A host that is kBehind its neighbours takes one more supplier, until it has caught up with them. Slots
    /// last long, and with slightly slow suppliers it would fall behind ever further. One that is kFarBehind
    /// came late or has a slow link. It would hold the slot to the end, and another host would go short.
    /// @param median  of the pieces that its neighbours have
    void compare_with(std::uint32_t median);
    static bool is_behind(std::uint32_t pieces, std::uint32_t median, bool was_behind) {
        return median >= pieces + (was_behind ? 0 : kBehind) && median < pieces + kFarBehind;
    }

    /// About once a second: a supplier that stays much slower than the best one, or brings nothing, makes
    /// room for another.
    void tick();
    std::vector<Answer> take_answers() { return std::exchange(answers_, {}); }

    [[nodiscard]] bool serves(PeerId peer) const;
    /// Those that serve it now.
    [[nodiscard]] const std::vector<PeerId>& serving() const { return serving_; }
    /// Whether blocks are on their way from anybody.
    [[nodiscard]] bool awaits_blocks() const;
    /// Whether the host would take one more slot.
    [[nodiscard]] bool room() const;
    [[nodiscard]] const WantedPieces& wanted() const { return wanted_; }

  private:
    struct Peer {
        bool equal = false;
        bool barred = false;
        bool serves = false;
        bool may_offer = true;                 ///< it was not declined since it was last asked
        std::uint32_t begged = 0;              ///< how often
        bool missed = false;                   ///< it lost its slot for silence; a block makes up for that
        bool mute = false;                     ///< it has said nothing since it was last begged
        int rests = 0;                         ///< ticks in which it is not asked for a slot
        std::uint32_t blocks = 0;              ///< since suppliers were compared
        std::uint32_t slow = 0;                ///< comparisons in a row in which it was much slower
        Patience::Moment heard;                ///< when it last brought a block, or was first asked
        std::optional<Patience::Moment> idle;  ///< since then nothing of it has been under way
        std::unordered_map<PieceIndex, std::uint32_t> asked;  ///< blocks on their way
        /// What it has and this host lacked; nothing: to be found out. Spares a search of all pieces.
        std::optional<std::vector<PieceIndex>> useful;
    };

    bool wants(PeerId id, Peer& peer);
    void answer(PeerId id, Peer& peer, Need need);
    /// Of suppliers that have nothing more to bring.
    void part();
    void stop(PeerId id, Peer& peer);
    void decline(PeerId id, Peer& peer, int rests);
    void forget_block(Peer& peer, PieceIndex piece);
    /// A former supplier may have left a part of its piece, which only another one can bring.
    void look_for_rest(const Peer& peer, PieceIndex piece);
    void forget_asked(Peer& peer);
    void forget_useful();
    void look_for_more();
    /// Ends the rest of slow suppliers if nobody else has a missing piece.
    void recall_slow();
    void beg();
    /// Whether enough neighbours are left to do without a supplier.
    [[nodiscard]] bool can_spare_one() const;
    void part_from_slow();
    void part_from_silent();

    std::function<bool(PeerId, PieceIndex)> has_;
    WantedPieces wanted_;
    std::unordered_map<PeerId, Peer> peers_;
    std::vector<PeerId> serving_;
    bool behind_ = false;
    FallingBehind falling_behind_;
    std::uint32_t pieces_since_comparison_ = 0;
    std::uint32_t heard_ = 0;  ///< HAVEs since it begged
    Patience patience_;
    std::vector<Answer> answers_;
};

}  // namespace shoal::policy
