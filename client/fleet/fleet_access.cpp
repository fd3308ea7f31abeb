#include "client/fleet/fleet_access.hpp"

#include <algorithm>
#include <cstdlib>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

constexpr const char* kForeignTracker = "this tracker is not in the fleet file";
constexpr const char* kForeignAdvice =
    "use a URL from the file's 'trackers', or set SHOAL_FLEET=none to work outside the fleet";

}  // namespace

fleet::WatchedFleet& FleetAccess::watched() const {
    Shared& shared = *shared_;
    const Lock lock(shared.mutex);
    if (!shared.watched) {
        // The variable also applies to commands that do not have the option.
        const char* const variable = option_.empty() ? std::getenv("SHOAL_FLEET") : nullptr;
        shared.watched = std::make_unique<fleet::WatchedFleet>(variable != nullptr ? variable : option_);
    }
    return *shared.watched;
}

std::shared_ptr<const fleet::Fleet> FleetAccess::current() const {
    fleet::WatchedFleet& file = watched();
    // A session that was opened without a fleet cannot be closed, so a new file must not take effect here.
    if (file.current()) file.refresh();
    return file.current();
}

void FleetAccess::reload() const {
    if (watched().current()) watched().refresh(true);
}

void FleetAccess::authorize(fetch::HttpRequest& request) const {
    const bool api = request.route == fetch::Route::kTrackerApi;
    // A file that the user names may be one of a tracker's API, such as a release's manifest.
    const bool api_file = request.route == fetch::Route::kFile && request.url.contains("/api/v1/channels/");
    const auto fleet = api || api_file ? current() : nullptr;
    if (!fleet) return;
    if (!fleet->is_own_tracker(request.url)) {
        if (api)
            throw Error(ExitCode::kNoPeer, fleet::url_origin(request.url), kForeignTracker, kForeignAdvice);
        return;
    }
    request.redirects = false;
    request.fleet_authorities = fleet->authorities_for(request.url);
    request.route = fetch::Route::kTrackerApi;
    const auto is_authorization = [](const std::string& line) { return line.starts_with("Authorization:"); };
    if (std::ranges::none_of(request.headers, is_authorization))
        request.headers.push_back("Authorization: Bearer " + fleet->api_token());
}

std::vector<std::string> FleetAccess::fingerprints() const {
    const auto fleet = current();
    return fleet ? fleet->fingerprints() : std::vector<std::string>();
}

MembershipSource FleetAccess::membership() const {
    if (!current()) return {};
    return [access = *this] {
        const auto fleet = access.current();
        Membership result;
        result.peer_keys = fleet->peer_keys();
        for (const fleet::StandardClient& client : fleet->file().clients)
            result.admitted.push_back(client.address);
        result.announce_url = [fleet](const std::string& url) { return fleet->announce_url(url); };
        result.tracker_authorities = [fleet](const std::string& url) { return fleet->authorities_for(url); };
        result.trackers = fleet->file().trackers;
        result.tls = fleet->file().tls;
        result.version = fleet->version();
        return result;
    };
}

std::vector<std::string> FleetAccess::trackers(const std::vector<std::string>& named) const {
    const auto fleet = current();
    if (!fleet) return named;
    for (const std::string& url : named)
        if (fleet->announce_url(url).empty())
            throw Error(ExitCode::kUsage, url, kForeignTracker, kForeignAdvice);
    return named.empty() ? fleet->file().trackers : named;
}

std::vector<std::string> FleetAccess::channel_trackers(const std::vector<std::string>& of_root) const {
    const auto fleet = current();
    if (!fleet || fleet->file().trackers.empty()) return of_root;
    std::vector<std::string> urls = fleet->file().trackers;
    std::stable_partition(urls.begin(), urls.end(), [&](const std::string& url) {
        return std::ranges::count(of_root, fleet::url_origin(url), fleet::url_origin) > 0;
    });
    return urls;
}

bool FleetAccess::allows_reading(std::string_view authorization) const {
    const auto fleet = current();
    return !fleet ||
           fleet->bearer_of(fleet::parse_authorization(authorization).token) != fleet::Bearer::kUnknown;
}

}  // namespace shoal::client
