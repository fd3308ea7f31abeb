#include "sources/retry_rule.hpp"

#include <algorithm>

namespace shoal::sources {

void RetryRule::end(Time now, bool brought_content) {
    --active_;
    failures_ = 0;
    has_content_ |= brought_content;
    if (now - lowered_ >= kRecovery) limit_ = std::min(limit_ + 1, kUnlimited);
}

RetryRule::Verdict RetryRule::fail(Time now, const Failure& failure, bool began_beside_others) {
    constexpr std::chrono::milliseconds kFirstDelay{250};
    constexpr int kMaxDoublings = 4;
    constexpr int kFailuresBeforeReport = 3;
    Verdict verdict = Verdict::kRetry;
    if (--active_ > 0 || began_beside_others) {
        limit_ = std::clamp(active_, 1, limit_);
        lowered_ = now;
    } else {
        if (failures_ == 0) first_failure_ = now;
        const bool waits = failure.is_outage && survives_outages_ && has_content_;
        // A server with a limit may still count a request that has just ended.
        const int max_retries = std::max(failure.max_retries, limit_ < kUnlimited ? 1 : 0);
        if (failures_ >= max_retries && (!waits || now - first_failure_ >= kMaxOutage)) {
            failures_ = 0;
            return Verdict::kGiveUp;
        }
        paused_until_ =
            std::max(paused_until_, now + kFirstDelay * (1 << std::min(failures_, kMaxDoublings)));
        if (++failures_ == kFailuresBeforeReport && waits) verdict = Verdict::kOutageBegins;
    }
    if (failure.requested_pause == std::chrono::seconds::zero()) return verdict;
    if (now >= reported_until_) verdict = Verdict::kPauseBegins;
    reported_until_ = paused_until_ = std::max(paused_until_, now + failure.requested_pause);
    return verdict;
}

}  // namespace shoal::sources
