#include "client/join/local_tracker.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <thread>

#include "client/channels/init/tracker_address.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/join/host_record.hpp"
#include "client/join/installed_copy.hpp"
#include "client/join/user_service.hpp"
#include "common/base/version.hpp"
#include "common/net/fleet_tls.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/user_directories.hpp"

namespace shoal::client::join {

namespace {

fetch::HttpAnswer request_hosts(const std::string& tracker, const FleetAccess& fleet) {
    constexpr std::size_t kMaxBytes = 256 << 20;
    fetch::HttpRequest request =
        fetch::TrackerApi{tracker, fleet.authorizer(), {}, std::chrono::seconds(30)}.request("GET", "hosts");
    request.advice = "is shoal-tracker running there? 'shoal fleet join' on that machine starts it";
    return fetch::send_for_answer(request, kMaxBytes);
}

/// Returns nothing unless the tracker answers, and an empty string if it is too old to name its version or
/// to use TLS. Throws Error for a certificate that is not trusted.
std::optional<std::string> tracker_version(const std::string& tracker, const FleetAccess& fleet) try {
    const fetch::HttpHead head = request_hosts(tracker, fleet).head;
    return head.status >= 502 ? std::nullopt : std::optional(head.field("shoal-version"));  // of a proxy
} catch (const fetch::TransferError& failure) {
    if (failure.kind == fetch::TransferError::Kind::kCertificate) throw;
    return failure.detail == fleet_tls::kPlainHttp.cause ? std::optional<std::string>("") : std::nullopt;
}

bool has_packaged_tracker(const FleetAccess& fleet) {
    return ::geteuid() == 0 && fleet.path() == fleet::default_fleet_path() &&
           has_system_unit("shoal-tracker");
}

struct TrackerService {
    UserService service;
    std::filesystem::path program;
    std::filesystem::path database;
};

/// Each fleet has a service and a database of its own. The file NAME.fleet beside one has its fleet's mark.
TrackerService tracker_service(const FleetAccess& fleet, const Endpoint& listen) {
    const std::filesystem::path state = user_directory("XDG_STATE_HOME", ".local/state") / "shoal-tracker";
    const std::filesystem::path program = own_program().replace_filename("shoal-tracker");
    for (int number = 1;; ++number) {
        const std::string name = number == 1 ? "tracker" : fmt::format("tracker-{}", number);
        const std::filesystem::path database = state / (name + ".db");
        // The condition keeps other machines with the same home from starting it.
        const UserService service(
            "shoal-" + name, state, machine_name(),
            {program, "--fleet", fleet.path(), "--db", database, "--listen", listen.to_string()},
            "[Unit]\nConditionHost=" + machine_name() + "\n");
        const std::string mark = text_or_nothing(database.string() + ".fleet");
        const std::string command = service.started_command();
        if (mark.empty() ? command.empty() || command.contains('"' + fleet.path().string() + '"')
                         : fleet.current()->has_mark(mark))
            return {service, program, database};
    }
}

/// @return what it has done; may be empty
std::string start_tracker(const std::string& url, const Endpoint& listen, const FleetAccess& fleet,
                          const std::function<void(const std::string&)>& warn) {
    const std::optional<std::string> before = tracker_version(url, fleet);
    if (before && !fleet.current()->file().tls) get_hosts({url}, fleet);  // It may be another fleet's.
    const bool is_behind = before && is_earlier_version(*before, version());
    const TrackerService own = tracker_service(fleet, listen);
    const bool is_packaged = has_packaged_tracker(fleet) && own.service.started_command().empty();
    if (is_packaged && (!before || is_behind)) {
        control_system_unit({"enable", "--now"}, "shoal-tracker");
        if (is_behind) control_system_unit({"restart"}, "shoal-tracker");
    } else if (before && (own.service.started_command().empty() || is_earlier_version(version(), *before))) {
        return {};
    } else {
        if (!exists(own.program))
            throw Error(ExitCode::kFailed, own.program.string(), "is missing",
                        "install it, or start the tracker yourself");
        if (is_behind) own.service.stop();
        if (const std::string warning = own.service.start(); !warning.empty()) warn(warning);
    }
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(15);
    std::optional<std::string> after;
    for (; !(after = tracker_version(url, fleet)); std::this_thread::sleep_for(std::chrono::milliseconds(10)))
        if (own.service.has_exited() || std::chrono::steady_clock::now() > deadline)
            throw Error(ExitCode::kFailed, url, "does not start",
                        is_packaged ? "see 'journalctl -u shoal-tracker'" : own.service.log_advice());
    if (!is_packaged)
        write_file_atomically(own.database.string() + ".fleet", fleet.current()->mark(), Overwrite::kYes);
    return !before           ? "started the tracker " + url
           : after == before ? ""
                             : "upgraded the tracker " + url + " to " + *after;
}

}  // namespace

std::string get_hosts(const std::vector<std::string>& trackers, const FleetAccess& fleet) {
    for (std::size_t next = 0;; ++next) {
        try {
            fetch::HttpAnswer answer = request_hosts(trackers.at(next), fleet);
            if (answer.head.status == 200) return std::move(answer.body);
            throw Error(ExitCode::kFailed, trackers[next], "answers " + answer.head.reason,
                        "check that it has the current fleet file");
        } catch (const Error&) {
            if (next + 1 == trackers.size()) throw;
        }
    }
}

std::string ensure_tracker(const FleetAccess& fleet, const std::function<void(const std::string&)>& warn) {
    const std::vector<std::string> trackers = fleet.trackers({});
    std::string done;
    for (const std::string& tracker : trackers) {
        const std::optional<Endpoint> endpoint = local_tracker_endpoint(tracker);
        if (!endpoint) continue;
        done = start_tracker(tracker, *endpoint, fleet, warn);
        break;
    }
    get_hosts(trackers, fleet);
    for (const std::string& tracker : trackers)
        if (const auto theirs = tracker_version(tracker, fleet); theirs && is_too_old(*theirs))
            throw Error(
                ExitCode::kFailed, tracker, "is too old",
                "upgrade shoal-tracker on its machine, and restart it there, as 'shoal fleet join' does");
    return done;
}

std::string stop_tracker(const FleetAccess& fleet) {
    for (const std::string& tracker : fleet.trackers({})) {
        const std::optional<Endpoint> endpoint = local_tracker_endpoint(tracker);
        if (!endpoint) continue;
        const TrackerService own = tracker_service(fleet, *endpoint);
        const bool is_own = !own.service.started_command().empty();
        if (is_own) own.service.remove(false);
        if (!is_own && has_packaged_tracker(fleet))
            control_system_unit({"disable", "--now"}, "shoal-tracker");
        if (tracker_version(tracker, fleet))
            throw Error(ExitCode::kFailed, tracker, "was started in another way", "stop it yourself");
        return "the tracker " + tracker + " is stopped" +
               (exists(own.database) ? "; its database stays in " + own.database.string() : "");
    }
    throw Error(ExitCode::kUsage, "--stop-tracker", "the fleet has no tracker on this machine",
                "run this command on the tracker's machine");
}

}  // namespace shoal::client::join
