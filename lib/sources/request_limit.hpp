#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace shoal::sources {

/// Decides how many requests of a download run at a time. More requests than the link needs only fill its
/// queue, which delays the hosts to which a push sends the same data. The limit therefore falls while every
/// response is late, and returns to the maximum when the download becomes slower.
class RequestLimit {
  public:
    using Clock = std::chrono::steady_clock;
    /// The limit changes once in this many requests.
    static constexpr int kRequestsPerRound = 16;

    /// @param maximum  is at least two
    RequestLimit(std::size_t maximum, Clock::time_point now)
        : maximum_(maximum), requests_(maximum), round_{now} {}

    [[nodiscard]] std::size_t requests() const { return requests_; }

    /// Records a completed request.
    /// @param first_byte  counts from the start of the request
    /// @param received    the bytes of all requests so far, including those that are still running
    void observe(Clock::duration first_byte, std::uint64_t received, Clock::time_point now);

  private:
    struct Round {
        Clock::time_point start;
        std::uint64_t received_before = 0;
        int requests = 0;
        Clock::duration min_first_byte = Clock::duration::max();
    };

    void adjust(double rate, Clock::duration queue_delay);

    std::size_t maximum_;
    /// With two, one request fills the link while the other waits for its response. It rises if a limit has
    /// cost throughput, so that no limit does so twice.
    std::size_t minimum_ = 2;
    std::size_t requests_;
    Round round_;
    Clock::duration latency_ = Clock::duration::max();
    double best_rate_ = 0;
};

}  // namespace shoal::sources
