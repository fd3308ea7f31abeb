#include "tracker/web/host_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>

#include "channel/head.hpp"
#include "channel/wave.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

using nlohmann::json;

constexpr std::array<std::string_view, 7> kStates{"waiting", "fetching", "fetched", "switched",
                                                  "healthy", "failed",   kLeftState};
constexpr std::size_t kMostName = 255;
constexpr std::size_t kMostWhy = 500;
constexpr std::size_t kMostHost = 64;
constexpr std::size_t kMaxLabels = 2 * channel::kMostLabels;  // those of the host, and those of one channel
constexpr double kPermillePerPercent = 10;

Error refused(std::string_view what, std::string_view why) {
    return {ExitCode::kRefused, what, why};
}

std::string text_of(const json& from, const char* name, std::size_t most) {
    const auto found = from.find(name);
    if (found == from.end() || !found->is_string()) throw refused(name, "is not a string");
    auto text = found->get<std::string>();
    if (text.size() > most) throw refused(name, fmt::format("has more than {} bytes", most));
    return text;
}

std::int64_t number_of(const json& from, const char* name) {
    const auto found = from.find(name);
    constexpr std::uint64_t kMost = std::numeric_limits<std::int64_t>::max();
    if (found == from.end() || !found->is_number_unsigned() || found->get<std::uint64_t>() > kMost)
        throw refused(name, "is not a non-negative integer");
    return static_cast<std::int64_t>(found->get<std::uint64_t>());
}

std::int64_t report_interval(const json& from) {
    const std::int64_t interval = number_of(from, "interval");
    if (interval == 0 || interval > kMaxReportInterval)
        throw refused("interval", fmt::format("is not between 1 and {}", kMaxReportInterval));
    return interval;
}

json parse_report(std::string_view body) {
    constexpr std::size_t kMaxValues = 10'000;  // Each takes up to about 100 bytes of memory.
    if (measure_json(body).values > kMaxValues) throw refused("the body", "has too many values");
    json from = try_parse_json(body);
    if (!from.is_object()) throw refused("the body", "is not a JSON object");
    return from;
}

}  // namespace

WatcherReport read_watcher_report(std::string_view channel, std::string_view body) {
    const json from = parse_report(body);
    const auto stopped = from.find("stopped");
    if (stopped == from.end() || !stopped->is_boolean()) throw refused("stopped", "is not true or false");
    return {std::string(channel),
            text_of(from, "name", kMostName),
            text_of(from, "problem", kMostWhy),
            stopped->get<bool>(),
            report_interval(from),
            0,
            from.contains("source") ? sha256_hex(text_of(from, "source", kMostName)) : ""};
}

nlohmann::ordered_json watcher_json(const std::optional<WatcherReport>& watcher, std::int64_t now) {
    if (!watcher) return nullptr;
    return {{"name", watcher->name},
            {"state", watcher->state(now)},
            {"problem", watcher->problem},
            {"seen_at", watcher->seen_at}};
}

void note_missing_secret(HostRecord& host) {
    const std::string note = "lacks the newest fleet secret";
    const std::string both = note + "; " + host.why;
    host.why = host.why.empty() || both.size() > kMostWhy ? note : both;
}

HostRecord read_host_report(std::string_view channel, std::string_view body, std::int64_t now,
                            std::string* head, bool* continues) {
    const json from = parse_report(body);
    HostRecord host;
    host.channel = channel;
    host.seen_at = now;
    host.host = text_of(from, "host", kMostHost);
    if (host.host.empty()) throw refused("host", "is empty");
    if (host.host == kWatcherId) throw refused("host", "is reserved");
    host.name = text_of(from, "name", kMostName);
    if (from.contains("place")) host.place = text_of(from, "place", kMostHost);
    if (from.contains("instance")) host.instance = text_of(from, "instance", kMostHost);
    if (continues != nullptr) *continues = from.value("continues", json()) == true;
    host.state = text_of(from, "state", kMostHost);
    if (!std::ranges::contains(kStates, host.state)) throw refused("state", "is not a known state");
    host.why = text_of(from, "why", kMostWhy);
    host.current = number_of(from, "current");
    host.newest = number_of(from, "newest");
    host.sequence = number_of(from, "sequence");
    if (from.contains("digest")) {
        const auto digest = from_hex<kReleaseDigestBytes>(text_of(from, "digest", 2 * kReleaseDigestBytes));
        if (!digest) throw refused("digest", "is not 64 hex digits");
        host.digest = hex(channel::view(*digest));
    }
    if (from.contains("checked_ago"))
        host.checked_at = std::max<std::int64_t>(1, now - number_of(from, "checked_ago"));
    if (head != nullptr && from.contains("head")) {
        auto bytes = decode_base64(text_of(from, "head", 2 * channel::kMaxHeadBytes));
        if (!bytes) throw refused("head", "is not base64");
        *head = std::move(*bytes);
    }
    if (from.contains("interval")) host.interval = report_interval(from);
    if (const auto percent = from.find("percent"); percent != from.end()) {
        if (!percent->is_number() || percent->get<double>() < 0 || percent->get<double>() > 100)
            throw refused("percent", "is not a number between 0 and 100");
        host.permille = std::llround(percent->get<double>() * kPermillePerPercent);
    }
    if (from.contains("bytes_per_second")) host.rate = number_of(from, "bytes_per_second");
    const auto labels = from.find("labels");
    if (labels == from.end() || !labels->is_array() || labels->size() > kMaxLabels)
        throw refused("labels", fmt::format("is not a list of at most {} labels", kMaxLabels));
    for (const json& label : *labels) {
        if (!label.is_string() || !channel::label_problem(label.get<std::string>()).empty())
            throw refused("labels", "contains an invalid label");
        host.labels += (host.labels.empty() ? "" : ",") + label.get<std::string>();
    }
    if (from.value("pinned", json()) == true)
        host.labels.append(host.labels.empty() ? "" : ",").append(kPinnedLabel);
    return host;
}

nlohmann::ordered_json host_json(const ListedHost& host) {
    const HostRecord& report = host.report;
    nlohmann::ordered_json labels = json::array();
    for (std::string_view rest = report.labels; !rest.empty() && rest != kPinnedLabel;)
        labels.push_back(take_until(rest, ','));
    nlohmann::ordered_json out{{"host", report.host},
                               {"name", report.name},
                               {"labels", std::move(labels)},
                               {"state", host.state},
                               {"why", host.why},
                               {"attention", host.attention},
                               {"current", report.current},
                               {"newest", report.newest},
                               {"sequence", report.sequence},
                               {"percent", nullptr},
                               {"bytes_per_second", nullptr},
                               {"since", host.since},
                               {"seen_at", report.seen_at}};
    if (host.permille) out["percent"] = static_cast<double>(*host.permille) / kPermillePerPercent;
    if (host.rate) out["bytes_per_second"] = *host.rate;
    if (report.labels.ends_with(kPinnedLabel)) out["pinned"] = true;
    if (report.interval != 0) out["interval"] = report.interval;
    if (!report.digest.empty()) out["digest"] = report.digest;
    if (report.checked_at != 0) out["checked_at"] = report.checked_at;
    return out;
}

nlohmann::ordered_json states_json(const std::vector<ListedHost>& hosts) {
    std::map<std::string_view, std::size_t> counts;
    for (const ListedHost& host : hosts) ++counts[host.state];
    nlohmann::ordered_json out = json::object();
    for (const std::string_view state : kHostStates)
        if (const auto found = counts.find(state); found != counts.end())
            out[std::string(state)] = found->second;
    return out;
}

}  // namespace shoal::tracker
