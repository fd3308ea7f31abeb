#include "client/mirror/cache/fetch_pause.hpp"

#include <utility>

namespace shoal::mirror {

void FetchPause::count(std::uint64_t bytes, Clock::duration time) {
    bytes_ += bytes;
    time_ += time;
}

void FetchPause::add(std::uint64_t size, std::uint64_t left, std::function<bool()> has_ended,
                     Clock::time_point now) {
    constexpr std::uint64_t kMinRatio = 4;
    if (bytes_ == 0 || size > left / kMinRatio) return;
    if (!applies(now)) until_ = now;
    const double share = static_cast<double>(size) / static_cast<double>(bytes_);
    until_ += std::chrono::duration_cast<Clock::duration>(2 * share * time_);
    smaller_.push_back(std::move(has_ended));
}

bool FetchPause::applies(Clock::time_point now) {
    std::erase_if(smaller_, [&](const auto& has_ended) { return now >= until_ || has_ended(); });
    return !smaller_.empty();
}

}  // namespace shoal::mirror
