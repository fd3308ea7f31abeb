#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "client/policy/link_backlog.hpp"
#include "client/policy/types.hpp"
#include "client/policy/wanted_pieces.hpp"

namespace shoal::policy {

/// Rationing for a host that gets its pieces from outside the swarm, and so cannot start as a seed. While its
/// link is needed for first copies, of this torrent or another, it sends no second copy of a piece that is
/// spreading.
class FirstCopies {
  public:
    /// A piece that no further peer has got for this long has stopped spreading.
    static constexpr std::chrono::seconds kHeadStart{2};

    /// What the torrents of a host share.
    struct Link {
        /// When each one last sent a block of a first copy.
        std::unordered_map<const FirstCopies*, TimePoint> last_sent;
        LinkBacklog backlog;
    };

    /// @param piece_size  in bytes
    FirstCopies(std::shared_ptr<Link> link, std::uint32_t piece_size)
        : link_(std::move(link)), piece_size_(piece_size) {}
    FirstCopies(const FirstCopies&) = delete;
    FirstCopies& operator=(const FirstCopies&) = delete;
    ~FirstCopies() {
        link_->last_sent.erase(this);
        link_->backlog.removed(unsent_.size());
    }

    void added(PieceIndex piece, TimePoint now) {
        if (unsent_.insert(piece).second) link_->backlog.added(piece_size_, now);
    }
    /// A peer has got the piece.
    void seen(PieceIndex piece, TimePoint now) {
        leave(piece, now);
        if (const auto found = first_.find(piece); found != first_.end()) found->second.time = now;
    }

    /// Returns whether this torrent has first copies to send, and the link sends those of all torrents fast
    /// enough. Other zones should then get the pieces from this host's peers.
    [[nodiscard]] bool keeps_up(TimePoint now) const {
        const bool active = !unsent_.empty() || (last_left_ && now - *last_left_ < kHeadStart);
        return active && !link_->backlog.drains_slowly(now);
    }

    /// Returns whether the request is to be served. A piece does not come back from another zone, so a copy
    /// that went there does not count for this one.
    /// @param remote  the peer is in another zone
    bool request(PeerId peer, PieceIndex piece, TimePoint now, bool remote = false) {
        const auto found = first_.find(piece);
        const bool only_remote = found != first_.end() && found->second.remote;
        if (leave(piece, now) || (only_remote && !remote)) first_[piece] = {peer, now, remote};
        return !is_reserved(piece, now) || first_.at(piece).peer == peer;
    }
    /// A block of the piece has been sent.
    void sent(PeerId peer, PieceIndex piece, TimePoint now) {
        const auto found = first_.find(piece);
        if (found == first_.end() || found->second.peer != peer) return;
        found->second.time = now;
        std::erase_if(link_->last_sent,
                      [now](const auto& torrent) { return now - torrent.second >= kHeadStart; });
        link_->last_sent[this] = now;
        link_->backlog.sent(WantedPieces::kBlock, now);
    }
    [[nodiscard]] bool is_reserved(PieceIndex piece, TimePoint now) const {
        const auto found = first_.find(piece);
        if (found == first_.end() || now - found->second.time >= kHeadStart) return false;
        return !unsent_.empty() || std::ranges::any_of(link_->last_sent, [&](const auto& torrent) {
            return torrent.first != this && now - torrent.second < kHeadStart;
        });
    }

  private:
    struct Receiver {
        PeerId peer = 0;
        TimePoint time;  ///< of the piece's last progress
        bool remote = false;
    };

    /// Returns whether the piece was unsent.
    bool leave(PieceIndex piece, TimePoint now) {
        if (unsent_.erase(piece) == 0) return false;
        link_->backlog.removed(1);
        last_left_ = now;
        return true;
    }

    std::shared_ptr<Link> link_;
    std::uint32_t piece_size_;
    std::unordered_set<PieceIndex> unsent_;
    std::optional<TimePoint> last_left_;
    std::unordered_map<PieceIndex, Receiver> first_;
};

}  // namespace shoal::policy
