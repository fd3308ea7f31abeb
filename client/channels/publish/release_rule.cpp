#include "client/channels/publish/release_rule.hpp"

#include <algorithm>

namespace shoal::client {

ReleaseRule::Decision ReleaseRule::decide(const Candidate& candidate, Clock::time_point now) {
    candidate_at_ = now;
    // A file that is rewritten quickly goes from one version to the next without a release that lacks it.
    if (!candidate.drops_file) drop_at_.reset();
    if (candidate.drops_file && !drop_at_) drop_at_ = now + 2 * settle_time_ + std::chrono::seconds(2);
    if (candidate.summary == published_) return Decision::kUnchanged;
    if (now < retry_at_ || now < drop_at_.value_or(now)) return Decision::kWait;
    return candidate.has_bytes ? Decision::kPublish : Decision::kEmpty;
}

void ReleaseRule::succeeded(const Candidate& candidate) {
    published_ = candidate.summary;
    drop_at_.reset();
    backoff_ = {};
}

void ReleaseRule::failed(Clock::time_point now) {
    published_.reset();  // the trackers may have accepted the release nevertheless
    backoff_ = std::clamp(4 * backoff_, std::chrono::milliseconds(25), std::chrono::milliseconds(15'000));
    retry_at_ = now + backoff_;
}

bool ReleaseRule::is_overdue(Clock::time_point now) const {
    return now > candidate_at_ + 10 * settle_time_ + std::chrono::minutes(10);
}

}  // namespace shoal::client
