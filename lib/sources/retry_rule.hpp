#pragma once

#include <chrono>
#include <cstdint>

namespace shoal::sources {

/// Decides how many requests a server gets at once, when a failed one is repeated, and when to give up.
///
/// A request that fails beside others may have been one too many, so it only lowers the number of requests. A
/// request that fails alone makes all wait, for 0.25 s at first and for up to 4 s.
class RetryRule {
  public:
    using Time = std::chrono::steady_clock::time_point;

    static constexpr int kMaxRetries = 5;
    /// For so long, a server that has already sent content may fail.
    static constexpr std::chrono::minutes kMaxOutage{10};
    /// After so long without a refusal, each success allows one more request.
    static constexpr std::chrono::seconds kRecovery{5};

    struct Failure {
        int max_retries = kMaxRetries;
        bool is_outage = false;  ///< it may go on for kMaxOutage instead
        std::chrono::seconds requested_pause{};
    };
    enum class Verdict : std::uint8_t {
        kGiveUp,
        kRetry,
        kPauseBegins,   ///< retry, and report the requested pause
        kOutageBegins,  ///< retry, and report that it may take long
    };

    /// @param survives_outages  false: max_retries always applies
    explicit RetryRule(bool survives_outages) : survives_outages_(survives_outages) {}

    [[nodiscard]] bool may_start(Time now) const { return active_ < limit_ && now >= paused_until_; }
    /// Returns whether other requests are active. Each call is followed by one of end() or fail().
    bool start() { return active_++ > 0; }
    /// @param brought_content  the request has received bytes that were still missing
    void end(Time now, bool brought_content);
    /// @param began_beside_others  what start() has returned
    Verdict fail(Time now, const Failure& failure, bool began_beside_others);

  private:
    static constexpr int kUnlimited = 1024;

    bool survives_outages_;
    bool has_content_ = false;
    int active_ = 0;
    int limit_ = kUnlimited;
    int failures_ = 0;  ///< in a row, of requests that were alone
    Time first_failure_;
    Time lowered_;
    Time paused_until_;
    Time reported_until_;  ///< the end of the last requested pause
};

}  // namespace shoal::sources
