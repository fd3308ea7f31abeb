#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "client/policy/link_window.hpp"
#include "client/policy/types.hpp"

namespace shoal::policy {

struct RationOptions {
    /// Until a peer's first request for what it was shown. Where pieces come fast, four usual completion
    /// times and at least 0.3 s, which the loss of a packet can take.
    Duration silence = std::chrono::seconds(5);
    Duration stall_at_least = std::chrono::milliseconds(300);
    Duration stall_at_most = std::chrono::seconds(30);  ///< on top of four usual completion times
    Duration rest = std::chrono::seconds(2);            ///< after the first stall; doubles with each
    Duration longest_rest = std::chrono::minutes(1);
    /// Of a peer that may be gone (see Pulse), on top of a usual completion time. Shorter where pieces come
    /// fast, as above.
    Duration shortest_silence = std::chrono::seconds(10);
    Duration give_up = std::chrono::minutes(2);  ///< rationing ends when no peer finished a piece for so long
    /// Of a torrent that the swarm has whole, while other torrents wait for the link; on top of eight usual
    /// completion times. Its peers may be unable to reach each other.
    Duration longest_hold = std::chrono::seconds(10);
    std::uint32_t window = 0;       ///< pieces handed out and not yet sent whole; 0 adapts (see Window)
    std::uint32_t open_window = 0;  ///< where it adapts: see Window::Options
    std::uint32_t open_bytes = 0;   ///< raises open_window to at least this much data
    /// Returns whether this origin is still reading blocks that the peer has requested. Such a delay is no
    /// stall of the peer. Null: it never is.
    std::function<bool(PeerId)> reads_for{};
    /// Of the torrents on a link, those with the highest priority are served first. Null stands for 0.
    std::function<int()> priority{};
};

/// Why one origin and a thousand leechers need this: with a plain seed the leechers ask it for pieces that
/// other leechers have or are being given, and it sends almost two copies before the swarm has one. A
/// rationing origin shows each piece to one leecher only, who passes it on, and becomes a plain seed when the
/// swarm has every piece. This is super-seeding (BEP 16) with a window, a memory and no trust.
///
/// - A piece goes to the least loaded peer, of those to the one that waited longest, and of zones to the
/// least loaded. Other zones get only what the origin's own cannot take.
/// - It leaves its place free when it is sent, and a HAVE from that peer says that it arrived. What does not
/// progress is taken back (lt_donthave, BEP 54) and its peer rests.
/// - A HAVE is a claim. A piece is safe when the peer that was sent all of it claims it, or two peers do; one
/// claim alone
///   only moves it to the end of the line. A claim ends with its peer, and rests while the peer is silent
///   where others speak.
/// - Standard peers know nothing of this and see a seed. Until the release they get their share by head
/// count, and the
///   piece they ask for counts as handed out.
/// - A peer that takes only some files is offered only their pieces. It is released by itself once those are
///   safe, because nobody may ever want the others.
/// - The torrents of one origin share the window: see LinkWindow.
///
/// Driven by one thread. Costs O(log peers) an event, one bit a peer and piece.
class Ration {
  public:
    enum class Kind { kShoal, kStandard };

    struct Action {
        enum class What {
            kOffer,     ///< send HAVE
            kWithdraw,  ///< send lt_donthave and drop what is queued
            kRelease,   ///< send HAVE_ALL
            kChoke,     ///< a standard peer had its share for now
            kUnchoke    ///< and may ask again
        };
        What what;
        PeerId peer;
        PieceIndex piece = 0;
        bool operator==(const Action&) const = default;
    };

    /// Whether a request may be served. A standard peer is to be choked on kNo, a shoal peer sent a REJECT
    /// (BEP 6).
    enum class Answer { kYes, kNo };

    struct Status {
        std::uint32_t window = 0;
        std::uint32_t handed_out = 0;  ///< pieces shown to a shoal peer and not yet claimed
        std::uint32_t safe = 0;        ///< pieces that the swarm has without this origin
        std::uint32_t taken_back = 0;
        std::uint64_t bytes_sent = 0;  ///< payload
        std::uint32_t origins = 1;
        bool released = false;
    };

    /// @param seed  orders the pieces; different at each origin
    Ration(Layout layout, OriginId self, std::uint64_t seed, const RationOptions& options = {});
    /// One of several on a link.
    /// @param on_turn  from LinkWindow::tell, where there may be actions that no event of this one caused
    Ration(Layout layout, OriginId self, std::uint64_t seed, const RationOptions& options,
           std::shared_ptr<LinkWindow> link, std::function<void()> on_turn);
    Ration(const Ration&) = delete;
    Ration& operator=(const Ration&) = delete;
    ~Ration();

    /// @param group  peers that share an uplink: kOwnGroup in the origin's zone, and 0 in an unknown one
    /// @param skips  by piece, for a shoal peer that takes only some files
    void peer_joined(PeerId peer, Kind kind, std::uint32_t group, TimePoint now, HostId host = 0,
                     std::vector<bool> skips = {});
    void peer_left(PeerId peer, TimePoint now);
    void peer_has(PeerId peer, PieceIndex piece, TimePoint now);
    /// All of one message: a bitfield says no more about the peer's pace than a HAVE does.
    void peer_has(PeerId peer, std::span<const PieceIndex> pieces, TimePoint now);
    void peer_has_all(PeerId peer, TimePoint now);
    /// The peer said that it no longer has it (BEP 54).
    void peer_lost(PeerId peer, PieceIndex piece, TimePoint now);
    [[nodiscard]] Answer request(PeerId peer, PieceIndex piece, TimePoint now);
    /// A block went out.
    void sent(PeerId peer, PieceIndex piece, std::uint32_t bytes, TimePoint now);
    /// What a shoal peer says about other rationing origins.
    void origins_reported(PeerId peer, std::vector<OriginId> others, TimePoint now);
    /// Stalls and rests; call it about once a second. In a fast swarm the other events see to them too.
    void tick(TimePoint now);

    /// What is to be done since the last call, in order.
    [[nodiscard]] std::vector<Action> take_actions();
    [[nodiscard]] bool released() const;
    [[nodiscard]] Status status() const;

  private:
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace shoal::policy
