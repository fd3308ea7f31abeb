#pragma once

#include <algorithm>
#include <chrono>
#include <set>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Decides whether a peer that has sent damaged pieces of a torrent is banned, and for how long. One damaged
/// packet bans nobody. The same piece twice does, and so do mostly damaged pieces.
class PeerBan {
  public:
    static constexpr std::chrono::seconds kFirstBan{10};
    /// A host that receives nothing for so long tries its banned peers again.
    static constexpr std::chrono::seconds kRetryWhenIdle{5};

    /// Returns whether the peer is banned.
    bool sent_damage(PieceIndex piece, TimePoint now) {
        constexpr int kMaxDoublings = 8;
        penalty_ = std::min(penalty_ + 2, kMaxPenalty);
        if (banned_ || (damaged_.insert(piece).second && penalty_ < kMaxPenalty)) return banned_;
        banned_ = true;
        since_ = now;
        length_ = kFirstBan * (1 << std::min(bans_++, kMaxDoublings));
        return true;
    }

    void sent_good_piece() { penalty_ = std::max(penalty_ - 1, 0); }

    /// Returns whether the ban ends with this call.
    /// @param last_block  when any peer last sent content
    bool expires(TimePoint now, TimePoint last_block) {
        if (!banned_ || (now - since_ < length_ && now - std::max(since_, last_block) < kRetryWhenIdle))
            return false;
        banned_ = false;
        return true;
    }

    [[nodiscard]] bool is_banned() const { return banned_; }

  private:
    static constexpr int kMaxPenalty = 8;

    std::set<PieceIndex> damaged_;
    int penalty_ = 0;
    int bans_ = 0;
    bool banned_ = false;
    TimePoint since_{};
    Duration length_{0};
};

}  // namespace shoal::policy
