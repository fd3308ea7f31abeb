#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <vector>

namespace shoal::mirror {

/// Decides when a download from the upstream leaves the link to much smaller blobs. They may be slow for
/// another reason, so it waits at most twice as long as it would itself need for their bytes.
class FetchPause {
  public:
    using Clock = std::chrono::steady_clock;

    /// The download has received `bytes` in `time`, which includes no pause.
    void count(std::uint64_t bytes, Clock::duration time);
    /// A blob of `size` bytes begins to arrive, while this download has `left` bytes to go.
    void add(std::uint64_t size, std::uint64_t left, std::function<bool()> has_ended, Clock::time_point now);
    bool applies(Clock::time_point now);

  private:
    std::uint64_t bytes_ = 0;
    Clock::duration time_{};
    std::vector<std::function<bool()>> smaller_;
    Clock::time_point until_{};
};

}  // namespace shoal::mirror
