#include "client/channels/host_reports.hpp"

#include <algorithm>
#include <utility>

#include "client/channels/channel_tracker.hpp"

namespace shoal::client {
namespace {

using std::chrono::seconds;

constexpr seconds kStillThere{300};
constexpr seconds kAfterRefusal{30};
constexpr seconds kUnreachable{5};  // it may be starting again, and a rollout waits for our word
constexpr std::size_t kMostAnswer = 4096;
constexpr long kTaken = 200;

}  // namespace

HostReports::HostReports(fetch::HttpRequests& http, const std::vector<std::string>& urls,
                         std::function<double()> random)
    : http_(http), random_(std::move(random)) {
    for (const std::string& url : urls) {
        trackers_.emplace_back();
        trackers_.back().url = url + "?host";
    }
}

HostReports::~HostReports() {
    for (const Tracker& tracker : trackers_)
        if (tracker.request != 0) http_.cancel(tracker.request);
}

HostReports::Time HostReports::later(Time now, seconds about) const {
    return now + std::chrono::duration_cast<Time::duration>(about * (0.5 + random_()));
}

void HostReports::tell(const std::string& report, Time now) {
    for (Tracker& tracker : trackers_) {
        const bool news = !tracker.refused && tracker.sent != report;
        if (tracker.request != 0 || (!news && now < tracker.again_at)) continue;
        fetch::HttpRequest request = tracker_request(tracker.url);
        request.method = "PUT";
        request.body = tracker.sent = report;
        request.headers = {"Content-Type: application/json"};
        tracker.request = http_.ask(std::move(request), kMostAnswer);
    }
}

bool HostReports::take(const fetch::HttpLoop::News& news, Time now) {
    const auto found = std::find_if(trackers_.begin(), trackers_.end(),
                                    [&](const Tracker& one) { return one.request == news.id; });
    if (found == trackers_.end()) return false;
    found->request = 0;
    found->refused = news.error || news.head.status != kTaken;
    found->again_at = later(now, news.error ? kUnreachable : found->refused ? kAfterRefusal : kStillThere);
    return true;
}

}  // namespace shoal::client
