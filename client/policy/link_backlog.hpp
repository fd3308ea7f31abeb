#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>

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
        arrived_.add(bytes, now);
        peak_ = std::max(peak_, arrived_.at(now));
    }
    /// So many pieces no longer wait for their first request.
    void removed(std::size_t pieces) { pieces_ -= pieces; }
    void sent(std::uint64_t bytes, TimePoint now) { sent_.add(bytes, now); }

    /// Whether pieces wait, and leave at less than half the rate at which they came.
    [[nodiscard]] bool drains_slowly(TimePoint now) const {
        return pieces_ > 0 && now - since_ >= kGrace && 2 * sent_.at(now) < peak_;
    }

  private:
    /// Bytes a second, as an exponential average over one second.
    struct Rate {
        double value = 0;
        TimePoint time{};

        [[nodiscard]] double at(TimePoint now) const {
            return value * std::exp(-std::chrono::duration<double>(now - time).count());
        }
        void add(std::uint64_t bytes, TimePoint now) { *this = {at(now) + static_cast<double>(bytes), now}; }
    };

    std::size_t pieces_ = 0;
    TimePoint since_{};  ///< when `pieces_` was last 0
    double peak_ = 0;    ///< of `arrived_` since then
    Rate arrived_;
    Rate sent_;
};

}  // namespace shoal::policy
