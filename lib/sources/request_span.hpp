#pragma once

#include <algorithm>
#include <chrono>

namespace shoal::sources {

/// Decides how many adjacent ranges one request asks for. Short requests let a push send its bytes sooner, so
/// they grow only if the server's latency is a large part of their time.
class RequestSpan {
  public:
    using Duration = std::chrono::steady_clock::duration;

    explicit RequestSpan(int max_ranges) : max_ranges_(max_ranges) {}

    [[nodiscard]] int ranges() const { return ranges_; }

    /// Records a request. Its times count from its start.
    void observe(int ranges, Duration first_byte, Duration last_byte) {
        constexpr int kLatenciesForRequest = 8;
        // Later requests also wait behind the download's own bytes, which costs no throughput.
        latency_ = std::min(latency_, first_byte);
        if (ranges == ranges_ && last_byte < kLatenciesForRequest * latency_)
            ranges_ = std::min(2 * ranges_, max_ranges_);
    }

  private:
    int max_ranges_;
    int ranges_ = 1;
    Duration latency_ = Duration::max();
};

}  // namespace shoal::sources
