#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "tracker/channels/attention.hpp"

namespace shoal::tracker {

/// A follower's report, and what comes with it but is not kept.
struct ReceivedReport {
    FollowerReport report;
    std::string head;        ///< signed; nothing of it is verified. May be empty.
    bool continues = false;  ///< an earlier report of the same instance was accepted
};

/// These three read what was sent at the time `now`, and throw Error (kRefused).
ReceivedReport receive_follower(std::string_view channel, std::string_view body, std::int64_t now);
WatcherReport receive_watcher(std::string_view channel, std::string_view body, std::int64_t now);
HostReport receive_host(const nlohmann::json& body, std::int64_t now);

/// Adds to the follower's `why` that it lacks the fleet's newest secret.
void note_missing_secret(FollowerReport& report);

/// A Host of docs/openapi.yaml.
nlohmann::ordered_json host_json(const ListedHost& host);

}  // namespace shoal::tracker
