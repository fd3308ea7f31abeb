#include "sources/rate_limit.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sources {
namespace {

constexpr std::chrono::milliseconds kRateLimitStep{100};

}  // namespace

void RateLimit::set_rate(std::uint64_t bytes_per_second) {
    const Lock lock(mutex_);
    if (std::exchange(rate_, bytes_per_second) == bytes_per_second) return;
    due_ = {};
    changed_.notify_all();
}

RateLimit::Time RateLimit::count(std::uint64_t bytes, Time now) {
    const Lock lock(mutex_);
    if (rate_ == 0) return now;
    const std::chrono::duration<double> cost(static_cast<double>(bytes) / static_cast<double>(rate_));
    // A download may catch up after a short delay, but a long pause earns no burst.
    due_ = std::max(due_, now - kRateLimitStep) + std::chrono::duration_cast<Time::duration>(cost);
    return due_;
}

void RateLimit::wait(std::uint64_t bytes, const std::function<bool()>& stopped) {
    Time now = std::chrono::steady_clock::now();
    for (const Time until = count(bytes, now); now < until && !stopped();
         now = std::chrono::steady_clock::now()) {
        Lock lock(mutex_);
        if (due_ < until) return;  // the rate has changed
        changed_.wait_until(lock, std::min(until, now + kRateLimitStep));
    }
}

}  // namespace shoal::sources
