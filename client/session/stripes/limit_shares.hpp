#pragma once

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <vector>

namespace shoal::client {

/// Divides one rate limit between sessions, in proportion to what each has transferred recently. While the
/// limit is not reached, every session thus gets more than it uses, and can speed up.
class LimitShares {
  public:
    /// Call this at roughly equal intervals.
    /// @param totals  what each session has transferred so far
    void sample(const std::vector<std::uint64_t>& totals) {
        totals_.resize(totals.size());
        recent_.resize(totals.size());
        for (std::size_t session = 0; session < totals.size(); ++session)
            recent_[session] =
                recent_[session] * kKept + static_cast<double>(totals[session] - totals_[session]);
        totals_ = totals;
    }

    /// Returns a session's fraction of the limit. The fractions add up to 1.
    [[nodiscard]] double share(std::size_t session) const {
        const double sum = std::accumulate(recent_.begin(), recent_.end(), 0.0);
        const double equal = 1 / static_cast<double>(recent_.size());
        return sum < 1 ? equal : kReserve * equal + (1 - kReserve) * recent_[session] / sum;
    }

  private:
    static constexpr double kKept = 0.7;
    /// This part is divided equally, so that an idle session can begin.
    static constexpr double kReserve = 0.1;

    std::vector<std::uint64_t> totals_;
    std::vector<double> recent_;
};

}  // namespace shoal::client
