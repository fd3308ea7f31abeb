#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>

#include "tracker/channels/attention.hpp"

namespace shoal::tracker {

/// Returns a channel's status as docs/openapi.yaml describes it.
nlohmann::ordered_json channel_status(const ChannelView& view, const AssessedChannel& assessed,
                                      std::int64_t now);

}  // namespace shoal::tracker
