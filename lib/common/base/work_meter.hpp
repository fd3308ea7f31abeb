#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "common/base/rate_meter.hpp"

namespace shoal {

/// Estimates the time left for hashing or checking. Another total, or a step back, begins a new estimate.
class WorkMeter {
  public:
    /// Call it as often as you like, also while nothing advances.
    void update(std::uint64_t done, std::uint64_t total, RateMeter::TimePoint now) {
        constexpr std::chrono::milliseconds kSampleEvery{250};
        if (total != total_ || done < done_) *this = WorkMeter();
        done_ = done;
        total_ = total;
        // The first step may include what an earlier run has done, so the samples begin after it.
        if (done == 0 || now < next_sample_) return;
        rate_.add(now, done);
        next_sample_ = now + kSampleEvery;
    }

    [[nodiscard]] double rate() const { return rate_.rate(); }
    [[nodiscard]] std::optional<std::chrono::milliseconds> time_left() const {
        return rate_.time_left(total_ - std::min(done_, total_));
    }

  private:
    RateMeter rate_{std::chrono::seconds(10)};
    RateMeter::TimePoint next_sample_{};
    std::uint64_t done_ = 0;
    std::uint64_t total_ = 0;
};

}  // namespace shoal
