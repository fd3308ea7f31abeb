#include "client/join/local_tracker.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <thread>

#include "client/channels/init/tracker_address.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/join/installed_copy.hpp"
#include "client/join/user_service.hpp"
#include "common/posix/file_io.hpp"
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

bool tracker_answers(const std::string& tracker, const FleetAccess& fleet) try {
    request_hosts(tracker, fleet);
    return true;
} catch (const Error&) {
    return false;
}

/// Each fleet needs a database of its own. The file NAME.fleet beside one has the mark of its fleet.
std::filesystem::path tracker_database(const std::filesystem::path& state, const fleet::Fleet& fleet) {
    constexpr std::size_t kMaxMarkBytes = 4096;
    for (int number = 1;; ++number) {
        std::filesystem::path database =
            state / (number == 1 ? "tracker.db" : fmt::format("tracker-{}.db", number));
        const std::string mark = database.string() + ".fleet";
        if (!std::filesystem::exists(mark) || fleet.has_mark(read_file(mark, kMaxMarkBytes))) return database;
    }
}

}  // namespace

std::string get_hosts(const std::vector<std::string>& trackers, const FleetAccess& fleet) {
    for (std::size_t next = 0;; ++next) {
        try {
            fetch::HttpAnswer answer = request_hosts(trackers.at(next), fleet);
            if (answer.head.status == 200) return std::move(answer.body);
            throw Error(ExitCode::kFailed, trackers[next], "answers " + answer.head.reason,
                        answer.head.status == 404 ? "upgrade shoal-tracker"
                                                  : "check that it has the current fleet file");
        } catch (const Error&) {
            if (next + 1 == trackers.size()) throw;
        }
    }
}

std::optional<std::string> ensure_tracker(const FleetAccess& fleet,
                                          const std::function<void(const std::string&)>& warn) {
    const std::vector<std::string> trackers = fleet.trackers({});
    const std::filesystem::path state = user_directory("XDG_STATE_HOME", ".local/state") / "shoal-tracker";
    const UserService service("shoal-tracker", state);
    for (const std::string& tracker : trackers) {
        const std::optional<Endpoint> endpoint = local_tracker_endpoint(tracker);
        if (!endpoint) continue;
        const bool was_running = tracker_answers(tracker, fleet);
        // One that runs detached becomes a unit if that is possible now.
        if (was_running) get_hosts({tracker}, fleet);
        if (was_running && !service.is_detached()) break;
        std::filesystem::path database;
        if (::geteuid() == 0 && fleet.path() == fleet::default_fleet_path() &&
            has_system_unit("shoal-tracker")) {
            start_system_unit("shoal-tracker");
        } else {
            const std::filesystem::path program = own_program().replace_filename("shoal-tracker");
            if (!exists(program))
                throw Error(ExitCode::kFailed, program.string(), "is missing",
                            "install it, or start the tracker yourself");
            database = tracker_database(state, *fleet.current());
            const std::string warning = service.start(
                {program, "--fleet", fleet.path(), "--db", database, "--listen", endpoint->to_string()});
            if (!warning.empty()) warn(warning);
        }
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(15);
        while (!tracker_answers(tracker, fleet)) {
            if (std::chrono::steady_clock::now() > deadline)
                throw Error(ExitCode::kFailed, tracker, "does not start", service.log_advice());
            std::this_thread::sleep_for(std::chrono::milliseconds(50));
        }
        if (!database.empty())
            write_file_atomically(database.string() + ".fleet", fleet.current()->mark(), Overwrite::kYes);
        return was_running ? std::nullopt : std::optional(tracker);
    }
    get_hosts(trackers, fleet);
    return std::nullopt;
}

}  // namespace shoal::client::join
