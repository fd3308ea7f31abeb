#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// The sending rate of a connection that yields to other traffic. As with LEDBAT (RFC 6817), it falls while
/// the round trip exceeds its minimum by more than a target, and rises otherwise. The shortest of the last
/// measurements counts, because the kernel sends in bursts, which briefly delay each other on an idle link
/// too.
///
/// As with TCP Vegas, it stops falling once the host has only a few packets in the queue. The delay is then
/// caused by others, and the transfer still advances.
class YieldingRate {
  public:
    static constexpr std::chrono::milliseconds kInterval{25};

    /// Returns the new rate. Rates are in bytes a second.
    /// @param queue_delay  the round trip minus its minimum
    /// @param window_rate  what TCP's own congestion window allows
    /// @param senders  how many connections of this host are sending
    double update(Duration queue_delay, double window_rate, int senders) {
        delays_[measurements_++ % delays_.size()] = queue_delay;
        const double excess = std::chrono::duration<double>(std::ranges::min(delays_) - kTarget).count();
        const double harmless = excess <= 0 ? kUnlimited : kQueuedBytes / excess / std::max(senders, 1);
        rate_ = harmless > rate_ ? std::min(harmless, rate_ * kIncrease)
                                 : std::max(harmless, std::min(rate_, window_rate) * kDecrease);
        return rate_ = std::max(rate_, kMinRate);
    }

  private:
    static constexpr std::chrono::milliseconds kTarget{5};
    static constexpr double kQueuedBytes = 12 << 10;
    static constexpr double kIncrease = 1.15;
    static constexpr double kDecrease = 0.85;
    static constexpr double kMinRate = 8 << 10;  ///< a block arrives before its request times out
    static constexpr double kUnlimited = 1e11;

    std::array<Duration, 4> delays_{};
    std::size_t measurements_ = 0;
    double rate_ = kUnlimited;
};

}  // namespace shoal::policy
