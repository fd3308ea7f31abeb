#include "channel/reports.hpp"

#include <algorithm>
#include <array>

#include "channel/head.hpp"
#include "channel/json_fields.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::channel {
namespace {

constexpr FieldRule kIdRule{64, true, 1};
constexpr std::int64_t kMaxHostNameBytes = 255;
constexpr FieldRule kWordRule{64};
constexpr FieldRule kRequiredNumber{.required = true};

void for_each_base_field(ReportBase& m, const auto& field, bool needs_interval = false) {
    field("interval", m.interval, FieldRule{kMaxReportInterval, needs_interval, 1});
    field("seen_at", m.seen_at, kSecondsRule);
    field("hidden", m.hidden, FieldRule{});
}

void check_follower(FollowerReport& report) {
    constexpr auto kStates = std::to_array<std::string_view>(
        {"waiting", "fetching", "fetched", "switched", "healthy", "failed", kLeftState});
    if (!std::ranges::contains(kStates, report.state))
        throw Error(ExitCode::kRefused, "state", "is not a known state");
    if (report.digest.empty()) return;
    const auto digest = from_hex<std::tuple_size_v<Sha256>>(report.digest);
    if (!digest) throw Error(ExitCode::kRefused, "digest", "is not 64 hex digits");
    report.digest = hex(view(*digest));
}

}  // namespace

template <class Field>
void for_each_field(HostReport& m, const Field& field) {
    constexpr FieldRule kText{4096};
    field("host", m.host, kIdRule);
    field("name", m.name, kText);
    field("zone", m.zone, kText);
    field("version", m.version, kText);
    field("problem", m.problem, kText);
    field("affects_channels", m.affects_channels, FieldRule{});
    field("labels", m.labels, FieldRule{kMostLabels});
    field("free_bytes", m.free_bytes, FieldRule{});
    for_each_base_field(m, field);
}

template <class Field>
void for_each_field(FollowerReport& m, const Field& field) {
    field("host", m.host, kIdRule);
    field("name", m.name, FieldRule{kMaxHostNameBytes, true});
    field("place", m.place, FieldRule{128});
    field("instance", m.instance, kWordRule);
    field("labels", m.labels, FieldRule{2 * kMostLabels, true});  // of the host, and of this channel
    field("pinned", m.pinned, FieldRule{});
    field("state", m.state, kIdRule);
    field("why", m.why, FieldRule{kMaxWhyBytes, true});
    field("current", m.current, kRequiredNumber);
    field("newest", m.newest, kRequiredNumber);
    field("digest", m.digest, kWordRule);
    field("sequence", m.sequence, kRequiredNumber);
    field("percent", m.percent, FieldRule{100});
    field("bytes_per_second", m.bytes_per_second, FieldRule{});
    field("cause", m.cause, kWordRule);
    field("bottleneck", m.bottleneck, FieldRule{kMaxWhyBytes});
    for_each_phase(m.seconds, field);
    field("checked_ago", m.checked_ago, FieldRule{});
    field("head", m.head, FieldRule{2 * kMaxHeadBytes});
    field("continues", m.continues, FieldRule{});
    field("since", m.since, kSecondsRule);
    field("checked_at", m.checked_at, kSecondsRule);
    for_each_base_field(m, field);
}

template <class Field>
void for_each_field(WatcherReport& m, const Field& field) {
    field("name", m.name, FieldRule{kMaxHostNameBytes, true});
    field("problem", m.problem, FieldRule{kMaxWhyBytes, true});
    field("source", m.source, FieldRule{kMaxHostNameBytes});
    field("stopped", m.stopped, FieldRule{.required = true});
    for_each_base_field(m, field, true);
}

std::string_view WatcherReport::state(std::int64_t now) const {
    if (stopped) return "stopped";
    if (is_silent(now)) return "silent";
    return problem.empty() ? "running" : "failing";
}

template <class Report>
std::string write_report(const Report& report) {
    return dump_json(write_fields(report, false));
}

template <class Report>
Report read_report(const nlohmann::json& from) {
    auto report = read_fields<Report>(from);
    if constexpr (std::same_as<Report, FollowerReport>) check_follower(report);
    return report;
}

template std::string write_report(const HostReport&);
template std::string write_report(const FollowerReport&);
template std::string write_report(const WatcherReport&);
template HostReport read_report(const nlohmann::json&);
template FollowerReport read_report(const nlohmann::json&);
template WatcherReport read_report(const nlohmann::json&);

nlohmann::json parse_report(std::string_view text) {
    constexpr std::size_t kMaxValues = 10'000;  // Each takes up to about 100 bytes of memory.
    if (measure_json(text).values > kMaxValues)
        throw Error(ExitCode::kRefused, "the body", "has too many values");
    return try_parse_json(text);
}

}  // namespace shoal::channel
