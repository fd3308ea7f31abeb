#include "tracker/web/host_report.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/printable.hpp"

namespace shoal::tracker {

ReceivedReport receive_follower(std::string_view channel, std::string_view body, std::int64_t now) {
    auto report = channel::read_report<FollowerReport>(channel::parse_report(body));
    report.channel = channel;
    report.seen_at = now;
    const auto ago = std::exchange(report.checked_ago, std::nullopt);
    report.checked_at = ago ? std::max<std::int64_t>(1, now - *ago) : 0;
    auto head = decode_base64(std::exchange(report.head, {}));
    if (!head) throw Error(ExitCode::kRefused, "head", "is not base64");
    const bool continues = std::exchange(report.continues, false);
    return {std::move(report), std::move(*head), continues};
}

WatcherReport receive_watcher(std::string_view channel, std::string_view body, std::int64_t now) {
    auto report = channel::read_report<WatcherReport>(channel::parse_report(body));
    report.channel = channel;
    report.seen_at = now;
    if (!report.source.empty()) report.source = sha256_hex(report.source);
    return report;
}

HostReport receive_host(const nlohmann::json& body, std::int64_t now) {
    constexpr std::size_t kMaxName = 64;
    constexpr std::size_t kMaxProblem = 400;
    constexpr std::int64_t kDaemonInterval = 15;
    auto report = channel::read_report<HostReport>(body);
    for (std::string* const text : {&report.name, &report.zone, &report.version})
        *text = printable(*text, kMaxName);
    report.problem = printable(report.problem, kMaxProblem);
    if (report.interval == 0) report.interval = kDaemonInterval;
    report.seen_at = now;
    return report;
}

void note_missing_secret(FollowerReport& report) {
    const std::string note = "lacks the newest fleet secret";
    const std::string both = note + "; " + report.why;
    report.why = report.why.empty() || std::cmp_greater(both.size(), channel::kMaxWhyBytes) ? note : both;
}

nlohmann::ordered_json host_json(const ListedHost& host) {
    const FollowerReport& report = host.report;
    nlohmann::ordered_json out{{"host", report.host},
                               {"name", report.name},
                               {"zone", host.zone},
                               {"labels", report.labels},
                               {"state", host.state},
                               {"release_state", host.release_state},
                               {"why", host.why},
                               {"attention", host.attention},
                               {"stale", host.stale},
                               {"staged", host.staged},
                               {"current", report.current},
                               {"newest", report.newest},
                               {"sequence", report.sequence},
                               {"percent", nullptr},
                               {"bytes_per_second", nullptr},
                               {"since", host.since},
                               {"seen_at", report.seen_at}};
    if (host.percent) out["percent"] = *host.percent;
    if (host.rate) out["bytes_per_second"] = *host.rate;
    if (report.pinned) out["pinned"] = true;
    if (report.interval != 0) out["interval"] = report.interval;
    if (!report.digest.empty()) out["digest"] = report.digest;
    if (report.checked_at != 0) out["checked_at"] = report.checked_at;
    return out;
}

}  // namespace shoal::tracker
