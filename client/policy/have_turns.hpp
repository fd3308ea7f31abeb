#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Which idle neighbours are told next of the pieces that they have missed: those that have waited longest.
///
/// A piece costs as many packets with sixty neighbours as with fifteen. The clock adds one packet for each
/// block that the host receives. With its acknowledgement that is a hundredth of the link. Telling all
/// neighbours once a second would take half of a link of 100 kbit/s.
class HaveTurns {
  public:
    /// Neighbours that are told with each piece.
    static constexpr std::size_t kToldAtOnce = 4;

    void waits(PeerId peer) { waiting_.push_back(peer); }
    /// It was told out of turn, or it left. @return whether it was waiting
    bool forget(PeerId peer) { return std::erase(waiting_, peer) != 0; }

    void got_block() { ++blocks_; }
    void got_piece() { due_ = kToldAtOnce; }
    /// About once a second. At least one neighbour is due, and from 8 Mbit/s on all sixty are.
    void tick() { due_ = std::max<std::size_t>(std::exchange(blocks_, 0), 1); }
    /// No further piece is on its way, so waiting saves no packet.
    void all_are_due() { due_ = waiting_.size(); }

    /// The next one to be told, who waits no longer. A turn for which nobody waits is lost.
    std::optional<PeerId> take_due() {
        due_ = std::min(due_, waiting_.size());
        if (due_ == 0) return std::nullopt;
        --due_;
        const PeerId peer = waiting_.front();
        waiting_.erase(waiting_.begin());
        return peer;
    }

  private:
    std::vector<PeerId> waiting_;  ///< longest first
    std::size_t due_ = 0;
    std::size_t blocks_ = 0;  ///< since the last tick
};

}  // namespace shoal::policy
