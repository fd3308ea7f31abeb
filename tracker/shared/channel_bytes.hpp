#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tracker/model/change_source.hpp"

/// What happened to channels, as bytes. What comes from Redis is read as strictly as what comes from a host.
namespace shoal::tracker::shared {

/// "KIND:ID", under which a report's JSON is stored.
std::string report_field(const ReportRecord& record);
std::optional<ReportRecord> read_report(std::string_view channel, std::string_view field,
                                        std::string_view json);
/// Converts what releases up to 0.6.0 have stored of a follower or a watcher.
std::optional<ReportRecord> read_old_host(std::string_view channel, std::string_view value);

/// All of an event but its channel.
std::string event_value(const EventRecord& record);
std::optional<EventRecord> read_event(std::string_view channel, std::string_view value);

/// A batch, for the stream: of channels and releases the channel's name alone, since a manifest may have
/// megabytes.
std::string channel_batch_bytes(const Changes& changes);
/// Records in `channels` have a name and nothing else. Unknown kinds of records are skipped.
std::optional<Changes> read_channel_batch(std::string_view bytes);

}  // namespace shoal::tracker::shared
