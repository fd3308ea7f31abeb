#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "client/policy/types.hpp"
#include "client/policy/window.hpp"

namespace shoal::policy {

/// One Window for all torrents that an origin rations (see Ration), and whose turn it is.
///
/// With a window each, fifty torrents would split the link over hundreds of pieces. Every piece would arrive
/// late, and no torrent would be complete before the end. So they share one:
///
/// - A free place goes to the torrent with the lowest Rank that can use it, and of equal ones to the oldest.
/// - Hosts that have less than their part of the window come first, over all torrents.
/// - The rarest pieces come first. A torrent of which the swarm has every piece stays hidden while other
///   torrents wait (see crowded), because its peers can serve each other.
/// - Nobody waits behind a slow torrent. A piece that takes many times as long as the quickest ones no longer
///   counts against other torrents. Once a second the torrent that has waited longest gets a piece beyond
///   the window, which shows how quick a piece can be.
///
/// A torrent that is alone has the whole window. Driven by one thread.
class LinkWindow {
  public:
    /// In the order of joining.
    using TorrentId = std::uint64_t;

    /// Torrents with a lower one are served first.
    struct Rank {
        int negated_priority = 0;
        int size_class = 0;  ///< the binary logarithm of the bytes that it has left to send
        auto operator<=>(const Rank&) const = default;
    };

    /// What the window asks of a torrent that has joined.
    class Torrent {
      public:
        enum class Hosts { kBelowTheirPart, kAny };

        /// By its own pieces and those of the others (see LinkWindow::others).
        [[nodiscard]] virtual bool full(TimePoint now) const = 0;
        /// @return false: it has no piece for any of these hosts
        virtual bool hand_out_one(Hosts hosts, TimePoint now) = 0;
        /// After hold(): no other torrent waits any more.
        virtual void end_hold(TimePoint now) = 0;
        /// It was given a turn, perhaps in the event of another torrent. See tell().
        virtual void had_a_turn() = 0;

      protected:
        ~Torrent() = default;
    };

    /// A piece that was handed out.
    struct Piece {
        TorrentId torrent = 0;
        PeerId peer = 0;
        PieceIndex index = 0;
    };
    /// Pieces that were handed out, and that no HAVE has answered yet.
    struct Load {
        std::uint32_t pieces = 0;
        std::uint32_t unsent = 0;  ///< of those, not yet sent whole
    };

    /// @param fresh  the window to begin with, if the link is idle
    TorrentId join(Torrent& torrent, const Window& fresh);
    /// With all its pieces. Its peers leave by themselves.
    void leave(TorrentId torrent);
    /// It is the youngest from now on, keeps its pieces, and has to call set_wanting() again. Not from within
    /// serve().
    /// @return its new number
    [[nodiscard]] TorrentId to_the_back(TorrentId torrent);
    void peer_joined(HostId host) { ++hosts_[host].peers; }
    void peer_left(HostId host);

    /// @param wants  it has pieces that nobody has, and peers to give them to
    void set_wanting(TorrentId torrent, bool wants, Rank rank, TimePoint now);
    /// It would show everything to its peers, but the link is crowded.
    void hold(TorrentId torrent) { held_.insert(torrent); }
    /// Gives away the places that are free.
    void serve(TimePoint now);
    /// At least once a second; more often does no harm.
    void tick(TimePoint now);
    /// Calls Torrent::had_a_turn. The owner calls this where it is safe to send messages.
    void tell();

    void handed_out(const Piece& piece, HostId host, std::uint32_t bytes, TimePoint now);
    void sent_whole(const Piece& piece);
    /// It has arrived, or was taken back.
    void ended(const Piece& piece);
    /// See Window::completed.
    void completed(TimePoint now, std::uint32_t bytes, Duration took, bool limited);

    [[nodiscard]] std::uint32_t size() const { return window_.size(); }
    /// What counts against this torrent.
    [[nodiscard]] Load others(TorrentId torrent, TimePoint now) const;
    [[nodiscard]] bool below_its_part(HostId host) const;
    /// Does another torrent wait for a place?
    [[nodiscard]] bool crowded(TorrentId torrent) const;

  private:
    struct Place {
        PeerId peer;
        PieceIndex index;
        HostId host;
        std::uint32_t bytes;
        TimePoint since;
        bool sent = false;
    };
    struct Waiting {
        Rank rank;
        TimePoint since;  ///< its last turn
    };
    struct Host {
        std::uint32_t peers = 0;
        std::uint32_t pieces = 0;
    };
    struct Arrival {
        Duration took{};
        std::uint32_t bytes = 0;  ///< 0: none yet
    };

    bool serve_one(Torrent::Hosts hosts, TimePoint now);
    bool give_turn(TorrentId torrent, Torrent::Hosts hosts, TimePoint now);
    [[nodiscard]] bool is_slow(const Place& place, TimePoint now) const;
    void forget_if_unused(HostId host);

    Window window_{0};
    TorrentId next_id_ = 0;
    std::unordered_map<TorrentId, Torrent*> torrents_;
    std::map<TorrentId, Waiting> line_;               ///< the torrents that want places
    std::set<std::pair<Rank, TorrentId>> order_;      ///< the same, in the order of their turns
    std::map<TorrentId, std::vector<Place>> places_;  ///< only of torrents that have some
    std::unordered_map<HostId, Host> hosts_;
    std::set<TorrentId> held_;
    std::set<TorrentId> to_tell_;
    bool refused_ = false;  ///< the last serve() ended for want of a place
    std::array<Arrival, 15> recent_{};
    std::size_t arrivals_ = 0;
    TimePoint probed_{};
};

}  // namespace shoal::policy
