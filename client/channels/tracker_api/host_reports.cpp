#include "client/channels/tracker_api/host_reports.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "channel/ed25519.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {
namespace {

using std::chrono::seconds;

constexpr seconds kAfterChange{2};
constexpr seconds kWhileDownloading{5};
constexpr seconds kUnreachable{5};  // it may be starting again, and a rollout waits for our word
constexpr std::size_t kMostAnswer = 4096;
constexpr long kTaken = 200;
constexpr long kCreated = 201;
constexpr long kForbidden = 403;
constexpr long kNoChannel = 404;
constexpr long kServerError = 500;

/// Returns the part of a report whose change is sent at once.
std::string essentials_of(channel::FollowerReport report) {
    report.percent.reset();
    report.bytes_per_second = report.checked_ago = std::nullopt;
    report.cause = report.bottleneck = report.head = "";
    report.seconds = {};
    return channel::write_report(report);
}

}  // namespace

HostReports::HostReports(fetch::HttpRequests& http, const std::vector<std::string>& urls,
                         std::function<double()> random)
    : http_(http), random_(std::move(random)) {
    for (const std::string& url : urls) {
        trackers_.emplace_back();
        trackers_.back().url = url;
    }
}

HostReports::~HostReports() {
    for (const Tracker& tracker : trackers_)
        for (const fetch::HttpRequests::Id id : {tracker.request, tracker.upload})
            if (id != 0) http_.cancel(id);
}

bool HostReports::is_due(Time now) const {
    return std::any_of(trackers_.begin(), trackers_.end(),
                       [&](const Tracker& tracker) { return now >= tracker.again_at; });
}

void HostReports::tell(channel::FollowerReport report, Time now) {
    const std::string essentials = essentials_of(report);
    report.interval = kReportInterval.count();
    for (Tracker& tracker : trackers_) {
        const bool changed = tracker.sent != essentials;
        if (now < tracker.again_at && !(changed && tracker.status == kTaken)) continue;
        if (tracker.request != 0) http_.cancel(tracker.request);
        fetch::HttpRequest request = fetch::tracker_request(tracker.url + "?host");
        request.method = "PUT";
        report.continues = tracker.continues;
        request.body = channel::write_report(report);
        request.headers = {"Content-Type: application/json"};
        tracker.request = http_.ask(std::move(request), kMostAnswer);
        tracker.sent = essentials;
        tracker.status = 0;
        tracker.pause =
            changed ? kAfterChange
                    : std::min(2 * tracker.pause, report.percent ? kWhileDownloading : kReportInterval);
        tracker.again_at = now + kReportInterval;
    }
}

void HostReports::advance(Time now) {
    for (Tracker& tracker : trackers_)
        if (tracker.status == kTaken && tracker.pause == kReportInterval) tracker.again_at = now;
}

void HostReports::repeat_to(std::size_t tracker) {
    trackers_.at(tracker).again_at = {};
    trackers_.at(tracker).uploaded.reset();
}

void HostReports::send_release_if_asked(
    const std::function<std::string(const channel::Sha256&)>& package_of) {
    for (Tracker& tracker : trackers_) {
        const auto wanted = std::exchange(tracker.wanted, std::nullopt);
        if (!wanted || wanted == tracker.uploaded || tracker.upload != 0) continue;
        fetch::HttpRequest request = fetch::tracker_request(tracker.url + "?recover");
        request.method = "POST";
        request.body = package_of(*wanted);
        request.headers = {"Content-Type: application/octet-stream"};
        // An empty body lets the tracker ask another follower at once.
        if (!request.body.empty()) tracker.uploaded = wanted;
        tracker.upload = http_.ask(std::move(request), kMostAnswer);
    }
}

bool HostReports::is_answered(const channel::FollowerReport& report) const {
    const std::string essentials = essentials_of(report);
    return std::all_of(trackers_.begin(), trackers_.end(), [&](const Tracker& tracker) {
        return tracker.sent == essentials && tracker.status != 0 && tracker.status < kServerError;
    });
}

bool HostReports::take(const fetch::HttpLoop::News& news, Time now) {
    const auto found = std::find_if(trackers_.begin(), trackers_.end(), [&](const Tracker& one) {
        return one.request == news.id || one.upload == news.id;
    });
    if (found == trackers_.end()) return false;
    if (found->upload == news.id) {
        found->upload = 0;
        const bool refused = !news.error && news.head.status == kForbidden;
        if (!refused) found->uploaded.reset();
        if (!news.error && news.head.status == kCreated) found->again_at = now;  // it may lack another one
        return true;
    }
    const nlohmann::json answer = try_parse_json(news.body);
    if (const auto wanted = answer.find("send_release"); wanted != answer.end() && wanted->is_string())
        found->wanted = from_hex<std::tuple_size_v<channel::Sha256>>(wanted->get<std::string>());
    found->request = 0;
    found->status = news.error ? 0 : news.head.status;
    found->continues |= found->status == kTaken;
    duplicate_ |= answer.contains("duplicate");
    const seconds pause = news.error || found->status == kNoChannel ? kUnreachable
                          : found->status == kTaken                 ? found->pause
                                                                    : kReportInterval;
    // Random, so that hosts do not report together, and early enough for a caller that asks once a second.
    found->again_at = now + std::chrono::duration_cast<Time::duration>(pause * (0.7 + 0.2 * random_()));
    return true;
}

void Departures::add(const std::string& channel, std::unique_ptr<HostReports> reports,
                     channel::FollowerReport last, Time now) {
    last.state = channel::kLeftState;
    pending_[channel] = {std::move(reports), std::move(last), now + std::chrono::hours(1)};
    tick(now);
}

void Departures::take(const fetch::HttpLoop::News& news, Time now) {
    for (auto& [name, one] : pending_)
        if (one.reports->take(news, now)) return tick(now);
}

void Departures::tick(Time now) {
    std::erase_if(pending_, [&](const auto& entry) {
        return now >= entry.second.until || entry.second.reports->is_answered(entry.second.last);
    });
    for (auto& [name, one] : pending_) one.reports->tell(one.last, now);
}

}  // namespace shoal::client
