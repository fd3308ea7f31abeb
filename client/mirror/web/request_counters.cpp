#include "client/mirror/web/request_counters.hpp"

namespace shoal::mirror {

RequestCounters::RequestCounters(const std::vector<Upstream>& upstreams) {
    for (const Upstream& upstream : upstreams) {
        stale_answers_[upstream.name] = 0;
        for (const Cause cause : {Cause::kUnreachable, Cause::kTimeout, Cause::kTls, Cause::kRateLimited,
                                  Cause::kServerError, Cause::kDenied, Cause::kOther})
            failures_[{upstream.name, cause}] = 0;
    }
    for (const Cause cause : {Cause::kUnknownUpstream, Cause::kOverloaded}) failures_[{"", cause}] = 0;
}

void RequestCounters::add_failure(const std::string& upstream, Cause cause) {
    const Lock lock(mutex_);
    ++failures_[{upstream, cause}];
}

void RequestCounters::add_stale_answer(const std::string& upstream) {
    const Lock lock(mutex_);
    ++stale_answers_[upstream];
}

void RequestCounters::write(metrics::Page& page) const {
    const Lock lock(mutex_);
    page.metric("shoal_mirror_failed_requests_total", "counter",
                "Requests that the mirror could not serve, after which a client may go to the upstream.");
    for (const auto& [labels, count] : failures_)
        page.sample(
            {{"upstream", labels.first}, {"cause", kCauseNames.at(static_cast<std::size_t>(labels.second))}},
            count);
    page.metric("shoal_mirror_stale_answers_total", "counter",
                "Requests that got an earlier answer, because the upstream failed.");
    for (const auto& [upstream, count] : stale_answers_) page.sample({{"upstream", upstream}}, count);
}

}  // namespace shoal::mirror
