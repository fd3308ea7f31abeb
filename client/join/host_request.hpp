#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/daemon/api/audit_control.hpp"

namespace shoal::daemon {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AuditResult, name, result, why)
}

namespace shoal::client::join {

/// The options of `follow` that were given, for all channels of a request.
struct FollowSettings {
    std::string to;
    std::string place;
    std::vector<std::string> files;
    std::map<std::string, std::string> hooks;          ///< by option
    std::map<std::string, std::int64_t> milliseconds;  ///< the same

    bool operator==(const FollowSettings&) const = default;
};

/// What the origin asks of a host. It is one line of JSON on the standard input of `shoal fleet-agent`, which
/// answers with the messages of a push: Hello, Heartbeat, Warning, and FleetResult or Failed.
struct HostRequest {
    std::string action;              ///< "join", "leave" or "verify"
    std::string fleet_file;          ///< its text
    std::string origin;              ///< the name of that machine
    std::string operator_directory;  ///< on the origin
    std::vector<std::string> channels;
    FollowSettings follow;
    std::string directory;            ///< for content and state; empty: as before, or the default
    std::string zone;                 ///< empty: as before
    std::vector<std::string> labels;  ///< of the host; empty: as before, and an empty string adds none
    bool force = false;
    bool only_if_member = false;  ///< the user has not named this host
    bool delete_content = false;
    std::vector<std::string> torrents;  ///< to verify
    bool wait = false;                  ///< for the results of that
};

/// What a host has observed in the end.
struct HostAnswer {
    std::string machine;    ///< its own name
    std::string id;         ///< at the trackers; empty: it had nothing to leave
    std::string text;       ///< for the user
    std::string directory;  ///< of its content
    std::string version;    ///< of its daemon
    std::vector<daemon::AuditResult> audit;
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(FollowSettings, to, place, files, hooks, milliseconds)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(HostRequest, action, fleet_file, origin, operator_directory,
                                                channels, follow, directory, zone, labels, force,
                                                only_if_member, delete_content, torrents, wait)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(HostAnswer, machine, id, text, directory, version, audit)

using WarnOrigin = std::function<void(const std::string&)>;

/// These carry out a request on this host, and can be repeated after an interruption. They throw Error.
HostAnswer join_host(const HostRequest& request, const WarnOrigin& warn);
/// @param unused  gets the installed copies of shoal to delete, among which may be the running one
HostAnswer leave_host(const HostRequest& request, const WarnOrigin& warn, std::vector<std::string>& unused);

/// The command `shoal fleet-agent`.
void run_fleet_agent();

}  // namespace shoal::client::join
