#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "tracker/channels/host_list.hpp"

namespace shoal::tracker {

/// Returns a channel's status as docs/openapi.yaml describes it.
nlohmann::ordered_json channel_status(const ChannelView& view, const std::vector<ListedHost>& hosts,
                                      const HostTable& table, std::int64_t now);

}  // namespace shoal::tracker
