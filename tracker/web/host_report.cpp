#include "tracker/web/host_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>

#include "channel/wave.hpp"
#include "common/base/error.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

using nlohmann::json;

constexpr std::array<std::string_view, 6> kStates{"waiting",  "fetching", "fetched",
                                                  "switched", "healthy",  "failed"};
constexpr std::size_t kMostName = 255;
constexpr std::size_t kMostWhy = 500;
constexpr std::size_t kMostHost = 64;

Error refused(std::string_view what, std::string_view why) {
    return {ExitCode::kRefused, what, why};
}

std::string text_of(const json& from, const char* name, std::size_t most) {
    const auto found = from.find(name);
    if (found == from.end() || !found->is_string()) throw refused(name, "is no text");
    auto text = found->get<std::string>();
    if (text.size() > most) throw refused(name, fmt::format("has more than {} bytes", most));
    return text;
}

std::int64_t number_of(const json& from, const char* name) {
    const auto found = from.find(name);
    constexpr std::uint64_t kMost = std::numeric_limits<std::int64_t>::max();
    if (found == from.end() || !found->is_number_unsigned() || found->get<std::uint64_t>() > kMost)
        throw refused(name, "is no number");
    return static_cast<std::int64_t>(found->get<std::uint64_t>());
}

}  // namespace

HostRecord read_host_report(std::string_view channel, std::string_view body) {
    constexpr std::size_t kMaxValues = 10'000;  // Each takes up to about 100 bytes of memory.
    if (measure_json(body).values > kMaxValues) throw refused("the body", "has too many values");
    const json from = json::parse(body, nullptr, false);
    if (!from.is_object()) throw refused("the body", "is no JSON object");
    HostRecord host;
    host.channel = channel;
    host.host = text_of(from, "host", kMostHost);
    if (host.host.empty()) throw refused("host", "is empty");
    host.name = text_of(from, "name", kMostName);
    if (from.contains("place")) host.place = text_of(from, "place", kMostHost);  // older followers send none
    host.state = text_of(from, "state", kMostHost);
    if (std::find(kStates.begin(), kStates.end(), host.state) == kStates.end())
        throw refused("state", "is none of those that are known");
    host.why = text_of(from, "why", kMostWhy);
    host.current = number_of(from, "current");
    host.newest = number_of(from, "newest");
    host.sequence = number_of(from, "sequence");
    const auto labels = from.find("labels");
    if (labels == from.end() || !labels->is_array() || labels->size() > channel::kMostLabels)
        throw refused("labels", "is no short list");
    for (const json& label : *labels) {
        if (!label.is_string() || !channel::label_problem(label.get<std::string>()).empty())
            throw refused("labels", "holds what is no label");
        host.labels += (host.labels.empty() ? "" : ",") + label.get<std::string>();
    }
    return host;
}

nlohmann::ordered_json host_json(const HostRecord& host) {
    nlohmann::ordered_json labels = json::array();
    for (std::string_view rest = host.labels; !rest.empty();) labels.push_back(take_until(rest, ','));
    return {{"host", host.host},      {"name", host.name},         {"labels", std::move(labels)},
            {"state", host.state},    {"why", host.why},           {"current", host.current},
            {"newest", host.newest},  {"sequence", host.sequence}, {"since", host.since},
            {"seen_at", host.seen_at}};
}

nlohmann::ordered_json states_json(const std::vector<HostRecord>& hosts) {
    std::map<std::string, std::size_t> counts;
    for (const HostRecord& host : hosts) ++counts[host.state];
    nlohmann::ordered_json out = json::object();
    for (const std::string_view state : kStates)
        if (const auto found = counts.find(std::string(state)); found != counts.end())
            out[found->first] = found->second;
    return out;
}

}  // namespace shoal::tracker
