#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tracker/model/change_source.hpp"
#include "tracker/shared/redis_connection.hpp"

/// Channels in Redis:
///
///     shoal:channel:NAME  hash  `root`, `earlier`, `publication`, `ratchet`: as in ChannelRecord
///                               `r:DIGEST`: when a release was published (8 bytes), and its package
///     shoal:reports:NAME  hash  report_field() -> JSON; without a name, the hosts' own reports
///     shoal:log:NAME      sorted set of event_value(), by time
///
/// Every write sets a value, as all of RedisStore's.
namespace shoal::tracker::shared {

/// Takes in what other trackers know of channels.
class ChannelSink {
  public:
    virtual ~ChannelSink() = default;
    virtual void take(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases) = 0;
    /// Returns false for a damaged one.
    virtual bool take(const ReportRecord& record) = 0;
    virtual void take(const EventRecord& record) = 0;
    virtual void remove_channel(const std::string& name) = 0;
};

/// @param send  one command of a transaction
void write_channels(const Changes& changes,
                    const std::function<void(const RedisConnection::Arguments&)>& send);

/// One channel and its releases; nothing where there is none. Throws RedisFailure.
/// @return how many values were no records, as below
std::uint64_t load_channel(RedisConnection& connection, const std::string& name, ChannelSink& sink);
/// All channels, with their reports and logs, and all hosts.
std::uint64_t load_channels(RedisConnection& connection, ChannelSink& sink);

}  // namespace shoal::tracker::shared
