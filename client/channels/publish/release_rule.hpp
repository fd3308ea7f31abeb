#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace shoal::client {

/// Decides when the settled files of a watched directory are published, and when a failure is retried.
class ReleaseRule {
  public:
    using Clock = std::chrono::steady_clock;

    /// The properties of a SettledSelection.
    struct Candidate {
        std::string summary;
        bool has_bytes = true;
        bool drops_file = false;
    };
    enum class Decision { kUnchanged, kWait, kEmpty, kPublish };

    ReleaseRule(std::chrono::milliseconds settle_time, Clock::time_point now)
        : settle_time_(settle_time), candidate_at_(now) {}

    /// After kPublish, call succeeded() or failed().
    Decision decide(const Candidate& candidate, Clock::time_point now);
    void succeeded(const Candidate& candidate);
    void failed(Clock::time_point now);

    /// Ends the wait after a failure, whose cause may be gone.
    void retry_now() { retry_at_ = {}; }
    /// The trackers have lost the last release, so the same files are published again.
    void forget_release() { published_.reset(); }

    /// Whether the last attempt failed.
    [[nodiscard]] bool is_retry() const { return backoff_.count() != 0; }
    /// Whether there has been no candidate for so long that the user should know.
    [[nodiscard]] bool is_overdue(Clock::time_point now) const;

  private:
    std::chrono::milliseconds settle_time_;
    Clock::time_point candidate_at_;
    std::optional<std::string> published_;      ///< the summary of the last release
    std::optional<Clock::time_point> drop_at_;  ///< from when a release may lack a changing file
    std::chrono::milliseconds backoff_{};
    Clock::time_point retry_at_;
};

}  // namespace shoal::client
