#include "sources/request_limit.hpp"

#include <algorithm>

namespace shoal::sources {

void RequestLimit::observe(Clock::duration first_byte, std::uint64_t received, Clock::time_point now) {
    latency_ = std::min(latency_, first_byte);
    round_.min_first_byte = std::min(round_.min_first_byte, first_byte);
    if (++round_.requests < kRequestsPerRound || now <= round_.start) return;
    const std::chrono::duration<double> elapsed = now - round_.start;
    adjust(static_cast<double>(received - round_.received_before) / elapsed.count(),
           round_.min_first_byte - latency_);
    round_ = {now, received};
}

void RequestLimit::adjust(double rate, Clock::duration queue_delay) {
    using namespace std::chrono_literals;
    constexpr double kMinShareOfBestRate = 0.85;
    best_rate_ = std::max(best_rate_, rate);
    if (rate < kMinShareOfBestRate * best_rate_) {
        if (requests_ < maximum_) minimum_ = std::min(maximum_, 2 * requests_);
        requests_ = maximum_;
    } else if (queue_delay > latency_ / 4 + 10ms) {
        requests_ = std::max(minimum_, requests_ / 2);
    } else if (queue_delay < 1ms) {
        requests_ = std::min(maximum_, requests_ + 1);
    }
}

}  // namespace shoal::sources
