#pragma once

#include <chrono>
#include <cmath>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// A sum whose terms count less as they age. At a steady rate, it is the amount that is added in `period`.
class DecayingSum {
  public:
    void add(double amount, TimePoint now, Duration period) {
        sum_ = at(now, period) + amount;
        added_at_ = now;
    }

    [[nodiscard]] double at(TimePoint now, Duration period) const {
        return sum_ * std::exp(-std::chrono::duration<double>(now - added_at_) / period);
    }
    /// The sum at the time of its last term.
    [[nodiscard]] double latest() const { return sum_; }

  private:
    double sum_ = 0;
    TimePoint added_at_{};
};

}  // namespace shoal::policy
