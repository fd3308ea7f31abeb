#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "client/policy/zones/zone_message.hpp"
#include "client/policy/zones/zone_turns.hpp"

namespace shoal::policy {

/// One host's side of imports: it asks the leader for pieces that only remote peers have, and chooses the
/// source of each piece that is granted.
class PieceImports {
  public:
    /// A source that sends nothing for so many ticks is replaced, if there is another one.
    static constexpr int kSourceTimeout = 3;

    /// @param locals  the responsive local peers; this, `turns` and `outbox` outlive this object
    PieceImports(const std::vector<PeerId>& locals, HasPiece has, ZoneTurns& turns, ZoneOutbox& outbox)
        : locals_(locals), has_(std::move(has)), turns_(turns), outbox_(outbox) {}

    /// The manifest is known, or this host's pieces have been checked again.
    void begin(std::uint32_t pieces);
    void joined(PeerId remote, ZoneId zone) { remotes_[remote].zone = zone; }
    void left(PeerId remote, TimePoint now);
    /// A peer that is not usable is given no new imports.
    void set_usable(PeerId remote, bool usable);
    /// A slow peer is the source only of pieces that no other one has.
    void set_slow(PeerId remote, bool slow) { remotes_.at(remote).slow = slow; }
    /// @param unwanted  by piece; may be shorter than the torrent
    void set_unwanted(std::vector<bool> unwanted);
    void announced(PeerId remote, PieceIndex piece);
    void announced_many(PeerId remote);
    /// The peer has withdrawn the piece.
    void lost(PeerId remote, PieceIndex piece, TimePoint now);
    /// This host has requested a block from the peer, with or without a grant.
    /// @return whether that starts an import
    bool requested(PeerId remote, PieceIndex piece);
    void received(PeerId remote, TimePoint now);
    void verified(PieceIndex piece) { imports_.erase(piece); }

    /// Forgets the open asks, and claims the running imports.
    /// @param leader    nothing: this host has no connection to it, and so asks for nothing
    /// @param complete  the leader grants only pieces that it invites
    void follow(std::optional<PeerId> leader, bool complete);
    /// Takes a grant, a denial or an invitation from the leader.
    void receive(const ZoneMessage& message, TimePoint now);
    /// About once a second. Returns the sources to disconnect, which frees the blocks requested from them.
    [[nodiscard]] std::vector<PeerId> tick(TimePoint now);
    /// Sends as many asks as may be open.
    void ask();
    /// Imports `count` pieces without a grant, to measure a remote peer, if this host lacks at least
    /// `min_missing`.
    /// @return whether it does
    bool start_trial(std::size_t count, std::size_t min_missing, TimePoint now);

    [[nodiscard]] bool has_remotes() const { return !remotes_.empty(); }
    [[nodiscard]] bool imports(PeerId remote, PieceIndex piece) const;
    [[nodiscard]] std::vector<PieceIndex> imports_from(PeerId remote) const;
    /// Whether a remote peer has a piece that this host lacks.
    [[nodiscard]] bool remotes_have_more() const;

  private:
    struct Remote {
        ZoneId zone = 0;
        bool usable = true;
        bool slow = false;
        int silent_ticks = 0;
        std::uint64_t last_import = 0;
        std::optional<TimePoint> started{};  ///< when it was given an import while it had none
    };
    struct Piece {
        ZoneId first_zone = 0;  ///< in which this host saw it first
        bool in_several_zones = false;
    };
    struct Import {
        PeerId source = 0;
        bool requested = false;
    };

    void enqueue(PieceIndex piece);
    void send_ask(PieceIndex piece, bool as_last);
    void tell_leader(ZoneMessage::Kind kind, PieceIndex piece, std::uint32_t value = 0);
    /// Chooses a source, or returns the grant if there is none.
    void start(PieceIndex piece, TimePoint now);
    [[nodiscard]] bool lacks(PieceIndex piece) const;
    [[nodiscard]] bool is_wanted(PieceIndex piece) const;
    [[nodiscard]] bool is_turn_of_another_zone(PieceIndex piece) const;
    [[nodiscard]] std::optional<PeerId> best_source(PieceIndex piece) const;

    const std::vector<PeerId>& locals_;
    HasPiece has_;
    ZoneTurns& turns_;
    ZoneOutbox& outbox_;
    std::uint32_t count_ = 0;
    std::vector<bool> unwanted_;
    std::map<PeerId, Remote> remotes_;
    std::vector<Piece> pieces_;  ///< empty until a remote peer has a piece
    std::optional<PeerId> leader_;
    bool leader_is_complete_ = false;
    /// Both by "as last". Each candidate is checked when its turn comes.
    std::array<std::deque<PieceIndex>, 2> candidates_;
    std::array<std::set<PieceIndex>, 2> asked_;
    bool rescan_ = false;
    std::set<PieceIndex> invited_;
    std::map<PieceIndex, Import> imports_;
    std::uint64_t started_ = 0;
    Duration latency_{0};  ///< the least time from a grant to the first block
};

}  // namespace shoal::policy
