#include "tracker/shared/channel_bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "common/text/hex.hpp"
#include "tracker/shared/bytes.hpp"

namespace shoal::tracker::shared {
namespace {

constexpr std::uint8_t kChannelFormat = 1;
constexpr std::size_t kLongestId = 64;     // of a channel, a host's id, a state
constexpr std::size_t kLongestLine = 500;  // as in a host's report
constexpr std::size_t kLongestLabels = 2000;
// Kinds of a batch's records.
constexpr std::uint8_t kRemoved = 'x';
constexpr std::uint8_t kChanged = 'c';
constexpr std::uint8_t kReport = 'h';
constexpr std::uint8_t kDone = 'e';

bool is_id(std::string_view text) {
    return !text.empty() && is_line(text, kLongestId);
}

}  // namespace

std::string host_value(const HostRecord& record) {
    Writer out;
    out.number(kChannelFormat);
    for (const std::string* text : {&record.host, &record.name, &record.labels, &record.state, &record.why})
        out.text(*text);
    for (const std::int64_t number :
         {record.current, record.newest, record.sequence, record.since, record.seen_at, record.interval,
          record.permille, record.rate, record.checked_at})
        out.number(static_cast<std::uint64_t>(number));
    out.text(record.digest);
    return out.take();
}

std::optional<HostRecord> read_host(std::string_view channel, std::string_view value) {
    Reader in(value);
    if (in.number<std::uint8_t>() != kChannelFormat) return std::nullopt;
    HostRecord record;
    record.channel = channel;
    for (std::string* text : {&record.host, &record.name, &record.labels, &record.state, &record.why})
        *text = in.text();
    bool counts = true;
    const auto read_numbers = [&](std::initializer_list<std::int64_t*> numbers) {
        for (std::int64_t* number : numbers) {
            *number = static_cast<std::int64_t>(in.number<std::uint64_t>());
            counts &= *number >= 0;
        }
    };
    read_numbers({&record.current, &record.newest, &record.sequence, &record.since, &record.seen_at});
    if (!in.at_end()) {  // The stored reports of releases up to 0.6.0 end here.
        read_numbers({&record.interval, &record.permille, &record.rate, &record.checked_at});
        record.digest = in.text();
    }
    counts &= record.interval <= kMaxReportInterval && record.permille <= kWholeRelease &&
              (record.digest.empty() || from_hex<kReleaseDigestBytes>(record.digest));
    const bool texts = is_id(record.host) && is_id(record.state) && is_line(record.name, kLongestLine) &&
                       is_line(record.why, kLongestLine) && is_line(record.labels, kLongestLabels);
    if (!in.good() || !in.at_end() || !counts || !texts) return std::nullopt;
    return record;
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
        !is_line(record.what, kLongestLabels))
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
    for (const HostRecord& record : changes.hosts) add(kReport, record.channel, host_value(record));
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
        if (!in.good() || !is_id(channel)) return std::nullopt;
        if (kind == kRemoved) {
            changes.removed_channels.emplace_back(channel);
        } else if (kind == kChanged) {
            changes.channels.emplace_back().name = channel;
        } else if (kind == kReport) {
            auto host = read_host(channel, value);
            if (!host) return std::nullopt;
            changes.hosts.push_back(std::move(*host));
        } else if (kind == kDone) {
            auto event = read_event(channel, value);
            if (!event) return std::nullopt;
            changes.events.push_back(std::move(*event));
        } else {
            return std::nullopt;
        }
    }
    return changes;
}

}  // namespace shoal::tracker::shared
