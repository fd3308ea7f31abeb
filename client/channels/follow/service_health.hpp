#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace shoal::daemon {

/// The schedule and the last result of a follower's --health program. Times are in seconds.
class ServiceHealth {
  public:
    [[nodiscard]] bool is_due(std::int64_t now, std::int64_t interval) const {
        // A failure stays long enough for a rollout to see it.
        constexpr std::int64_t kMinFailure = 5;
        const std::int64_t pause = failure_.empty() ? interval : std::max(interval, kMinFailure);
        return !runs() && (!ended_at_ || now - *ended_at_ >= pause);
    }
    [[nodiscard]] bool runs() const { return started_at_.has_value(); }
    /// Why the last run has failed; empty: it has passed, or there was none.
    [[nodiscard]] const std::string& failure() const { return failure_; }
    /// When the last run that passed had started.
    [[nodiscard]] std::optional<std::int64_t> passed_at() const { return passed_at_; }

    void start(std::int64_t now) { started_at_ = now; }
    void cancel() { started_at_.reset(); }
    /// @param failure  empty: it has passed
    /// @return whether the result differs from the last one
    bool end(std::string failure, std::int64_t now) {
        const bool differs = !ended_at_ || failure != failure_;
        if (failure.empty()) passed_at_ = started_at_;
        failure_ = std::move(failure);
        started_at_.reset();
        ended_at_ = now;
        return differs;
    }

  private:
    std::optional<std::int64_t> started_at_;
    std::optional<std::int64_t> ended_at_;
    std::optional<std::int64_t> passed_at_;
    std::string failure_;
};

}  // namespace shoal::daemon
