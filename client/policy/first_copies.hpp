#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Rationing for a host that gets its pieces from outside the swarm, and so cannot start as a seed. While its
/// link is needed for first copies, of this torrent or another, it sends no second copy of a piece that is
/// spreading.
class FirstCopies {
  public:
    /// A piece that no further peer has got for this long has stopped spreading.
    static constexpr std::chrono::seconds kHeadStart{2};

    /// When each torrent of a host last sent a block of a first copy.
    using Link = std::unordered_map<const FirstCopies*, TimePoint>;

    explicit FirstCopies(std::shared_ptr<Link> link) : link_(std::move(link)) {}
    FirstCopies(const FirstCopies&) = delete;
    FirstCopies& operator=(const FirstCopies&) = delete;
    ~FirstCopies() { link_->erase(this); }

    void added(PieceIndex piece, TimePoint now) {
        if (unsent_.empty()) last_left_ = waiting_since_ = now;
        unsent_.insert(piece);
    }
    /// A peer has got the piece.
    void seen(PieceIndex piece, TimePoint now) {
        leave(piece, now);
        if (const auto found = first_.find(piece); found != first_.end()) found->second.time = now;
    }

    /// Returns whether first copies keep leaving this host, at half the rate of their arrival or more. Other
    /// zones should then get them from its peers. The age of a piece would not show that, because peers
    /// request in any order.
    [[nodiscard]] bool keeps_up(TimePoint now) const {
        return now - last_left_ < kHeadStart &&
               (now - waiting_since_ < kHeadStart || unsent_.size() <= left_);
    }

    /// Returns whether the request is to be served.
    bool request(PeerId peer, PieceIndex piece, TimePoint now) {
        if (leave(piece, now)) first_[piece] = {peer, now};
        return !is_reserved(piece, now) || first_.at(piece).peer == peer;
    }
    /// A block of the piece has been sent.
    void sent(PeerId peer, PieceIndex piece, TimePoint now) {
        const auto found = first_.find(piece);
        if (found == first_.end() || found->second.peer != peer) return;
        found->second.time = now;
        std::erase_if(*link_, [now](const auto& torrent) { return now - torrent.second >= kHeadStart; });
        (*link_)[this] = now;
    }
    [[nodiscard]] bool is_reserved(PieceIndex piece, TimePoint now) const {
        const auto found = first_.find(piece);
        if (found == first_.end() || now - found->second.time >= kHeadStart) return false;
        return !unsent_.empty() || std::ranges::any_of(*link_, [&](const auto& torrent) {
            return torrent.first != this && now - torrent.second < kHeadStart;
        });
    }

  private:
    struct Receiver {
        PeerId peer = 0;
        TimePoint time;  ///< of the piece's last progress
    };

    /// Returns whether the piece was unsent.
    bool leave(PieceIndex piece, TimePoint now) {
        if (unsent_.erase(piece) == 0) return false;
        left_ = unsent_.empty() ? 0 : left_ + 1;
        last_left_ = now;
        return true;
    }

    std::shared_ptr<Link> link_;
    std::unordered_set<PieceIndex> unsent_;
    TimePoint waiting_since_{};  ///< since when some piece has always been unsent
    std::size_t left_ = 0;       ///< pieces that have left since then
    TimePoint last_left_{};
    std::unordered_map<PieceIndex, Receiver> first_;
};

}  // namespace shoal::policy
