#pragma once

#include <chrono>
#include <unordered_map>
#include <unordered_set>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Rationing for a host that gets its pieces from outside the swarm, and so cannot start as a seed. While it
/// has pieces that nobody has requested, it sends no second copy of a piece that is only beginning to spread.
class FirstCopies {
  public:
    /// After this time, the first receiver has either passed the piece on or failed.
    static constexpr std::chrono::seconds kHeadStart{2};

    void added(PieceIndex piece) { unsent_.insert(piece); }
    /// A peer has got the piece elsewhere.
    void seen(PieceIndex piece) { unsent_.erase(piece); }

    /// Returns whether the request is to be served.
    bool request(PeerId peer, PieceIndex piece, TimePoint now) {
        if (unsent_.erase(piece) > 0) first_[piece] = {peer, now};
        return !is_reserved(piece, now) || first_.at(piece).peer == peer;
    }
    [[nodiscard]] bool is_reserved(PieceIndex piece, TimePoint now) const {
        const auto found = first_.find(piece);
        return !unsent_.empty() && found != first_.end() && now - found->second.time < kHeadStart;
    }

  private:
    struct Receiver {
        PeerId peer = 0;
        TimePoint time;
    };

    std::unordered_set<PieceIndex> unsent_;
    std::unordered_map<PieceIndex, Receiver> first_;
};

}  // namespace shoal::policy
