#include "tracker/shared/channel_bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "common/text/dump_json.hpp"
#include "common/text/text.hpp"
#include "tracker/shared/bytes.hpp"

namespace shoal::tracker::shared {
namespace {

constexpr std::uint8_t kChannelFormat = 1;
constexpr std::size_t kLongestId = 64;  // of a channel
constexpr std::size_t kLongestLine = 500;
constexpr std::size_t kLongestEvent = 2000;
// Kinds of a batch's records.
constexpr std::uint8_t kRemoved = 'x';
constexpr std::uint8_t kChanged = 'c';
constexpr std::uint8_t kReport = 'r';
constexpr std::uint8_t kDone = 'e';

bool is_id(std::string_view text) {
    return !text.empty() && is_line(text, kLongestId);
}

}  // namespace

std::string report_field(const ReportRecord& record) {
    return record.kind + ":" + record.id;
}

std::optional<ReportRecord> read_report(std::string_view channel, std::string_view field,
                                        std::string_view json) {
    if (!field.contains(':')) return std::nullopt;
    const std::string kind(take_until(field, ':'));
    return ReportRecord{kind, std::string(channel), std::string(field), std::string(json)};
}

std::optional<ReportRecord> read_old_host(std::string_view channel, std::string_view value) {
    Reader in(value);
    if (in.number<std::uint8_t>() != kChannelFormat) return std::nullopt;
    nlohmann::json old;
    for (const char* const key : {"host", "name", "labels", "state", "why"}) old[key] = in.text();
    for (const char* const key : {"current", "newest", "sequence", "since", "seen_at"})
        old[key] = in.number<std::uint64_t>();
    if (!in.good()) return std::nullopt;
    const auto labels = std::exchange(old["labels"], nlohmann::json::array()).get<std::string>();
    if (old["host"] == "publish --watch") {
        constexpr int kWatcherInterval = 15;
        old.update(
            {{"problem", old["why"]}, {"stopped", labels == "stopped"}, {"interval", kWatcherInterval}});
        return ReportRecord{"watcher", std::string(channel), {}, dump_json(old)};
    }
    for (std::string_view rest = labels; !rest.empty();) old["labels"].push_back(take_until(rest, ','));
    if (old["state"] == "replaced") old.update({{"state", "waiting"}, {"hidden", true}});
    return ReportRecord{"follower", std::string(channel), old["host"].get<std::string>(), dump_json(old)};
}

std::string event_value(const EventRecord& record) {
    Writer out;
    out.number(kChannelFormat);
    out.number(static_cast<std::uint64_t>(record.at));
    out.text(record.from);
    out.text(record.what);
    return out.take();
}

std::optional<EventRecord> read_event(std::string_view channel, std::string_view value) {
    Reader in(value);
    if (in.number<std::uint8_t>() != kChannelFormat) return std::nullopt;
    EventRecord record;
    record.channel = channel;
    record.at = static_cast<std::int64_t>(in.number<std::uint64_t>());
    record.from = in.text();
    record.what = in.text();
    if (!in.good() || !in.at_end() || record.at < 0 || !is_line(record.from, kLongestLine) ||
        !is_line(record.what, kLongestEvent))
        return std::nullopt;
    return record;
}

std::string channel_batch_bytes(const Changes& changes) {
    Writer out;
    const auto add = [&](std::uint8_t kind, std::string_view channel, std::string_view value) {
        out.number(kind);
        out.text(channel);
        out.text(value);
    };
    for (const std::string& name : changes.removed_channels) add(kRemoved, name, {});
    std::set<std::string_view> changed;
    for (const ChannelRecord& record : changes.channels) changed.insert(record.name);
    for (const ReleaseRecord& record : changes.releases) changed.insert(record.channel);
    for (const std::string_view name : changed) add(kChanged, name, {});
    for (const ReportRecord& record : changes.reports) {
        Writer field;
        field.text(report_field(record));
        // What is too long for the stream reaches the others when they next load everything.
        if (const std::string value = field.take() + record.json; value.size() <= UINT16_MAX)
            add(kReport, record.channel, value);
    }
    for (const EventRecord& record : changes.events) add(kDone, record.channel, event_value(record));
    return out.take();
}

std::optional<Changes> read_channel_batch(std::string_view bytes) {
    Changes changes;
    Reader in(bytes);
    while (!in.at_end()) {
        const auto kind = in.number<std::uint8_t>();
        const std::string_view channel = in.text();
        const std::string_view value = in.text();
        if (!in.good() || (kind != kReport && !is_id(channel))) return std::nullopt;
        if (kind == kRemoved) {
            changes.removed_channels.emplace_back(channel);
        } else if (kind == kChanged) {
            changes.channels.emplace_back().name = channel;
        } else if (kind == kReport) {
            const std::string_view field = Reader(value).text();
            if (field.empty()) return std::nullopt;
            auto report = read_report(channel, field, value.substr(sizeof(std::uint16_t) + field.size()));
            if (!report) return std::nullopt;
            changes.reports.push_back(std::move(*report));
        } else if (kind == kDone) {
            auto event = read_event(channel, value);
            if (!event) return std::nullopt;
            changes.events.push_back(std::move(*event));
        }
    }
    return changes;
}

}  // namespace shoal::tracker::shared
