#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "client/policy/decaying_sum.hpp"
#include "client/policy/types.hpp"

namespace shoal::policy {

/// Compares the rate at which pieces reach a host from outside the swarm with the rate at which their first
/// copies leave. The pieces arrive through the same link, so that link can send about as fast.
class LinkBacklog {
  public:
    /// How long the peers have to start requesting.
    static constexpr std::chrono::seconds kGrace{2};

    void added(std::uint64_t bytes, TimePoint now) {
        if (pieces_++ == 0) {
            since_ = now;
            peak_ = 0;
        }
        arrived_.add(static_cast<double>(bytes), now, kAveragedOver);
        peak_ = std::max(peak_, arrived_.latest());
    }
    /// So many pieces no longer wait for their first request.
    void removed(std::size_t pieces) { pieces_ -= pieces; }
    void sent(std::uint64_t bytes, TimePoint now) {
        sent_.add(static_cast<double>(bytes), now, kAveragedOver);
    }

    /// Whether pieces wait, and leave at less than half the rate at which they came.
    [[nodiscard]] bool drains_slowly(TimePoint now) const {
        return pieces_ > 0 && now - since_ >= kGrace && 2 * sent_.at(now, kAveragedOver) < peak_;
    }

  private:
    static constexpr std::chrono::seconds kAveragedOver{1};

    std::size_t pieces_ = 0;
    TimePoint since_{};    ///< when `pieces_` was last 0
    double peak_ = 0;      ///< of `arrived_` since then
    DecayingSum arrived_;  ///< bytes
    DecayingSum sent_;
};

}  // namespace shoal::policy
