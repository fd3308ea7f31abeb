#include "tracker/shared/redis_channels.hpp"

#include <hiredis/hiredis.h>

#include <cstddef>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "common/text/hex.hpp"
#include "common/text/text.hpp"
#include "tracker/shared/bytes.hpp"
#include "tracker/shared/channel_bytes.hpp"
#include "tracker/shared/redis_keys.hpp"

namespace shoal::tracker::shared {
namespace {

constexpr std::string_view kReleasePrefix = "r:";
// As ChannelLog::kMost.
constexpr std::string_view kOldEvents = "-1001";

std::string key(std::string_view prefix, std::string_view channel) {
    return std::string(prefix) + std::string(channel);
}

std::string release_field(const ReleaseRecord& record) {
    return std::string(kReleasePrefix) + hex(record.digest);
}

std::optional<ReleaseRecord> release_of(const std::string& channel, std::string_view field,
                                        std::string_view value) {
    const auto digest = from_hex<kReleaseDigestBytes>(field.substr(kReleasePrefix.size()));
    if (!digest || value.size() < sizeof(std::uint64_t)) return std::nullopt;
    const auto published_at = Reader(value).number<std::uint64_t>();
    return ReleaseRecord{channel, std::string(digest->begin(), digest->end()),
                         static_cast<std::int64_t>(published_at),
                         std::string(value.substr(sizeof published_at))};
}

std::uint64_t load_reports(RedisConnection& connection, const std::string& channel, ChannelSink& sink) {
    const RedisReply reply = connection.command({"HGETALL", key(kReportsKey, channel)});
    std::uint64_t bad = 0;
    for (const auto& [field, json] : pairs_of(*reply))
        if (const auto record = read_report(channel, field, json); !record || !sink.take(*record)) ++bad;
    return bad;
}

}  // namespace

void write_channels(const Changes& changes,
                    const std::function<void(const RedisConnection::Arguments&)>& send) {
    for (const std::string& name : changes.removed_channels)
        send({"DEL", key(kChannelKey, name), key(kReportsKey, name), key(kOldHostsKey, name),
              key(kLogKey, name)});
    for (const ReleaseRecord& record : changes.removed_releases)
        send({"HDEL", key(kChannelKey, record.channel), release_field(record)});
    for (const ChannelRecord& record : changes.channels) {
        send({"HSET", key(kChannelKey, record.name), "root", record.root, "earlier", record.earlier,
              "publication", record.publication, "ratchet", record.ratchet, "highest_release",
              std::to_string(record.highest_release), "highest_sequence",
              std::to_string(record.highest_sequence), "change", record.change});
    }
    for (const ReleaseRecord& record : changes.releases) {
        Writer value(sizeof(std::uint64_t) + record.package.size());
        value.number(static_cast<std::uint64_t>(record.published_at));
        send(
            {"HSET", key(kChannelKey, record.channel), release_field(record), value.take() + record.package});
    }
    for (const ReportRecord& record : changes.removed_reports)
        send({"HDEL", key(kReportsKey, record.channel), report_field(record)});
    for (const ReportRecord& record : changes.reports)
        send({"HSET", key(kReportsKey, record.channel), report_field(record), record.json});
    for (const EventRecord& record : changes.events) {
        const std::string log = key(kLogKey, record.channel);
        send({"ZADD", log, std::to_string(record.at), event_value(record)});
        send({"ZREMRANGEBYRANK", log, "0", kOldEvents});
    }
}

std::uint64_t load_channel(RedisConnection& connection, const std::string& name, ChannelSink& sink) {
    const RedisReply reply = connection.command({"HGETALL", key(kChannelKey, name)});
    ChannelRecord record;
    record.name = name;
    std::vector<ReleaseRecord> releases;
    std::uint64_t bad = 0;
    for (const auto& [field, value] : pairs_of(*reply)) {
        if (field == "root") record.root = value;
        if (field == "earlier") record.earlier = value;
        if (field == "publication") record.publication = value;
        if (field == "ratchet") record.ratchet = value;
        if (field == "change") record.change = value;
        if (field == "highest_release")
            record.highest_release = parse_number<std::int64_t>(value).value_or(0);
        if (field == "highest_sequence")
            record.highest_sequence = parse_number<std::int64_t>(value).value_or(0);
        if (!field.starts_with(kReleasePrefix)) continue;
        if (auto release = release_of(name, field, value)) {
            releases.push_back(std::move(*release));
        } else {
            ++bad;
        }
    }
    if (!record.root.empty()) sink.take(record, releases);
    return bad;
}

std::uint64_t load_channels(RedisConnection& connection, ChannelSink& sink) {
    std::set<std::string> names;
    scan_keys(connection, kChannelKey,
              [&](const std::vector<std::string_view>& found) { names.insert(found.begin(), found.end()); });
    std::uint64_t bad = load_reports(connection, {}, sink);
    for (const std::string& name : names) {
        bad += load_channel(connection, name, sink);
        const RedisReply old = connection.command({"HVALS", key(kOldHostsKey, name)});
        for (const redisReply* value : list_of(*old))
            if (const auto record = read_old_host(name, text_of(*value)); !record || !sink.take(*record))
                ++bad;
        bad += load_reports(connection, name, sink);
        const RedisReply log = connection.command({"ZRANGE", key(kLogKey, name), "0", "-1"});
        for (const redisReply* value : list_of(*log)) {
            if (const auto record = read_event(name, text_of(*value)))
                sink.take(*record);
            else
                ++bad;
        }
    }
    return bad;
}

}  // namespace shoal::tracker::shared
