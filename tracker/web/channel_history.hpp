#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "tracker/channels/channels.hpp"

/// A channel's log.
namespace shoal::tracker {

/// "release 43, sequence 51, for 10 % and label canary, by key 0123456789ABCDEF", and its change.
std::string describe_head(const ChannelView& view);
/// "publish of release 43 (checkpoint-2000: a note) by ci@runner: finished". The view must have a change.
std::string describe_change(const ChannelView& view);

/// Returns the answer to "?log".
nlohmann::ordered_json history_json(const Channels& channels, const std::string& name, std::int64_t now);

}  // namespace shoal::tracker
