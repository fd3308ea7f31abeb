#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "tracker/channels/host_list.hpp"

namespace shoal::tracker {

/// The state in the last report of a host that stops following the channel.
inline constexpr std::string_view kLeftState = "left";

/// Reads a HostReport of docs/openapi.yaml; unknown keys are ignored. Throws Error (kRefused).
/// @param now   when it has arrived
/// @param head  gets the signed head that the report contains, if any; nothing of it is verified
/// @param continues  gets whether an earlier report of the same instance was accepted
HostRecord read_host_report(std::string_view channel, std::string_view body, std::int64_t now = 0,
                            std::string* head = nullptr, bool* continues = nullptr);

/// A Host of docs/openapi.yaml.
nlohmann::ordered_json host_json(const ListedHost& host);

/// {"healthy": 9, ...}, without the states that no host is in.
nlohmann::ordered_json states_json(const std::vector<ListedHost>& hosts);

/// Adds to the host's `why` that it lacks the fleet's newest secret.
void note_missing_secret(HostRecord& host);

/// Throws Error (kRefused) for an invalid body.
WatcherReport read_watcher_report(std::string_view channel, std::string_view body);
/// Null for a channel without a watcher.
nlohmann::ordered_json watcher_json(const std::optional<WatcherReport>& watcher, std::int64_t now);

}  // namespace shoal::tracker
