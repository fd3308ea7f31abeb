#include "client/fleet/current_fleet.hpp"

#include <algorithm>
#include <cstdlib>

#include "common/base/error.hpp"
#include "common/base/mutex.hpp"
#include "common/fetch/request_filter.hpp"
#include "common/fleet/watched_fleet.hpp"

namespace shoal::client {
namespace {

constexpr const char* kForeignTracker = "this tracker is not in the fleet file";
constexpr const char* kForeignAdvice =
    "use a URL from the file's 'trackers', or set SHOAL_FLEET=none to work outside the fleet";

struct ProcessFleet {
    Mutex mutex;
    std::filesystem::path option SHOAL_GUARDED_BY(mutex);
    std::shared_ptr<fleet::WatchedFleet> watched SHOAL_GUARDED_BY(mutex);
};

ProcessFleet& process_fleet() {
    static ProcessFleet instance;
    return instance;
}

std::shared_ptr<fleet::WatchedFleet> watched_fleet() {
    ProcessFleet& process = process_fleet();
    const Lock lock(process.mutex);
    if (process.watched) return process.watched;
    // The variable also applies to commands that do not have the option.
    if (const char* variable = std::getenv("SHOAL_FLEET"); variable != nullptr && process.option.empty())
        process.option = variable;
    process.watched = std::make_shared<fleet::WatchedFleet>(process.option);
    return process.watched;
}

void authorize(fetch::HttpRequest& request) {
    const bool api = request.route == fetch::Route::kTrackerApi;
    // A file that the user names may be one of a tracker's API, such as a release's manifest.
    const bool api_file =
        request.route == fetch::Route::kFile && request.url.find("/api/v1/channels/") != std::string::npos;
    const auto fleet = api || api_file ? current_fleet() : nullptr;
    if (!fleet) return;
    if (!fleet->is_own_tracker(request.url)) {
        if (api)
            throw Error(ExitCode::kNoPeer, fleet::url_origin(request.url), kForeignTracker, kForeignAdvice);
        return;
    }
    request.redirects = false;
    request.route = fetch::Route::kTrackerApi;
    const auto is_authorization = [](const std::string& line) { return line.starts_with("Authorization:"); };
    if (std::ranges::none_of(request.headers, is_authorization))
        request.headers.push_back("Authorization: Bearer " + fleet->api_token());
}

Membership current_membership() {
    const auto fleet = current_fleet();
    Membership membership;
    membership.peer_keys = fleet->peer_keys();
    for (const fleet::StandardClient& client : fleet->file().clients)
        membership.admitted.push_back(client.address);
    membership.announce_url = [fleet](const std::string& url) { return fleet->announce_url(url); };
    membership.version = fleet->version();
    return membership;
}

}  // namespace

void authorize_tracker_requests() {
    fetch::set_request_filter(authorize);
}

void select_fleet_file(const std::filesystem::path& option) {
    ProcessFleet& process = process_fleet();
    const Lock lock(process.mutex);
    if (!process.watched) process.option = option;
}

std::shared_ptr<const fleet::Fleet> current_fleet() {
    const auto watched = watched_fleet();
    // A session that was opened without a fleet cannot be closed, so a new file must not take effect here.
    if (watched->current()) watched->refresh();
    return watched->current();
}

std::filesystem::path fleet_file_path() {
    return watched_fleet()->path();
}

void reload_fleet_file() {
    if (const auto watched = watched_fleet(); watched->current()) watched->refresh(true);
}

bool fleet_file_appeared() {
    const auto watched = watched_fleet();
    return !watched->current() && watched->file_exists();
}

void forget_fleet_file() {
    ProcessFleet& process = process_fleet();
    const Lock lock(process.mutex);
    process.watched.reset();
}

MembershipSource fleet_membership() {
    return current_fleet() ? MembershipSource(current_membership) : MembershipSource();
}

std::vector<std::string> fleet_trackers(const std::vector<std::string>& named) {
    const auto fleet = current_fleet();
    if (!fleet) return named;
    for (const std::string& url : named)
        if (fleet->announce_url(url).empty())
            throw Error(ExitCode::kUsage, url, kForeignTracker, kForeignAdvice);
    return named.empty() ? fleet->file().trackers : named;
}

bool fleet_allows_reading(std::string_view authorization) {
    const auto fleet = current_fleet();
    return !fleet ||
           fleet->bearer_of(fleet::parse_authorization(authorization).token) != fleet::Bearer::kUnknown;
}

}  // namespace shoal::client
