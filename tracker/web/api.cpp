#include "tracker/web/api.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <variant>

#include "channel/release.hpp"
#include "common/base/error.hpp"
#include "common/fleet/fleet.hpp"
#include "common/text/dump_json.hpp"
#include "manifest/manifest.hpp"
#include "tracker/access/access_control.hpp"
#include "tracker/swarm/swarm_table.hpp"
#include "tracker/web/api_query.hpp"
#include "tracker/web/credentials.hpp"
#include "tracker/web/json_answer.hpp"
#include "tracker/web/lease_routes.hpp"
#include "tracker/web/registration.hpp"
#include "tracker/web/status_json.hpp"

namespace shoal::tracker {
namespace {

constexpr std::string_view kTorrents = "/api/v1/torrents";
constexpr std::string_view kStatus = "/api/v1/status";
constexpr std::string_view kEvents = "/api/v1/events";

// In the event that goes to every subscriber each second.
constexpr std::size_t kRegisteredShown = 50;
constexpr std::size_t kOthersShown = 10;
constexpr std::size_t kPeersNamed = 5;  // of each kind, of a torrent in a list

}  // namespace

Api::Api(SwarmTable& swarms, AccessControl& access, Channels& channels, Leases& leases,
         std::optional<std::string> admin_token, std::function<UnixSeconds()> now,
         std::function<Vitals()> vitals, std::function<bool()> persist)
    : swarms_(swarms),
      access_(access),
      channel_state_(channels),
      leases_(leases),
      admin_token_(std::move(admin_token)),
      now_(std::move(now)),
      vitals_(std::move(vitals)),
      persist_(std::move(persist)),
      registry_(swarms, access, channels.table),
      channels_(channels,
                {[this](const http::Request& request, Role needed, http::Response& response) {
                     return allows(request, needed, response);
                 },
                 [this] { return persist_(); }, now_,
                 [this](const channel::Release& release) { registry_.add(release, now_()); },
                 [this](const http::Request& request) {
                     return access_.lacks_newest_secret(
                         fleet::parse_authorization(request.header("Authorization")).token);
                 },
                 [this](const http::Request& request, Role needed) {
                     // In a fleet, the gate has checked the token.
                     return access_.is_closed() || role_of(request) >= needed ||
                            (is_local_caller(request) && (needed == Role::kRead || is_own_user(request)));
                 },
                 std::bind_front(&Api::body_limit, this)}) {}

bool Api::owns(std::string_view path) {
    return path == "/api" || path.starts_with("/api/");
}

void Api::handle(const http::Request& request, http::Response& response) {
    const std::string_view path = request.path;
    if (path == kTorrents) return torrents(request, response);
    if (path.starts_with(kTorrents) && path[kTorrents.size()] == '/')
        return torrent(request, path.substr(kTorrents.size() + 1), response);
    if (ChannelRoutes::owns(path)) return channels_.handle(request, response);
    if (path.starts_with(kLeasesPath)) return answer_lease(leases_, request, response);
    if (AnswerRoutes::owns(path)) return answers_.handle(request, response);
    if (path != kStatus && path != kEvents) {
        return answer_error(response, 404,
                            "not found: the API has /api/v1/torrents, /api/v1/torrents/HASH, "
                            "/api/v1/channels, /api/v1/channels/NAME, /api/v1/leases/KEY, /api/v1/answers, "
                            "/api/v1/hosts, /api/v1/status and /api/v1/events");
    }
    if (!reads(request)) return answer_method_not_allowed(response, "GET, HEAD");
    if (path == kEvents) return events(response);
    answer_json(response, status_json(vitals_(), now_()));
}

bool Api::admits(const http::Request& request) const {
    const std::string_view path = request.path;
    if (!owns(path) && path != "/" && path != "/metrics") return true;
    // Like a scrape, these need a hash, and list nothing.
    if (path.starts_with(kLeasesPath) || AnswerRoutes::owns(path)) return true;
    if (ChannelRoutes::checks_access_keys(request) || is_local_caller(request)) return true;
    // A publisher asks whether its release has a seed.
    if (!reads(request) || !path.starts_with(kTorrents) || path == kTorrents) return false;
    const auto info_hash = parse_info_hash(path.substr(kTorrents.size() + 1));
    return info_hash && channels_.has_key_to_release(request, *info_hash);
}

std::size_t Api::body_limit(const http::Request& request) const {
    constexpr std::size_t kOthers = std::size_t{1} << 20;
    // A follower needs no token to return a release that the tracker has lost.
    constexpr std::size_t kMaxRecoveryBytes = (std::size_t{16} << 20) + (std::size_t{64} << 10);
    const bool manifest = request.method == "POST" && request.path == kTorrents;
    if (ChannelRoutes::owns(request.path)) {
        if (role_of(request) >= Role::kPublish) return ChannelRoutes::kMaxBodyBytes;
        if (channels_.accepts_recovery(request)) return kMaxRecoveryBytes;
    }
    return manifest && may_operate(request) ? manifest::kMaxManifestBytes : kOthers;
}

void Api::refuse(const http::Request& request, http::Response& response) const {
    constexpr int kTooLarge = 413;
    if (!owns(request.path)) return;
    const bool manifest = request.method == "POST" && request.path == kTorrents;
    const bool to_channel = ChannelRoutes::owns(request.path);
    if (response.status == kTooLarge && (manifest || (to_channel && role_of(request) >= Role::kPublish))) {
        // Who has no token has the smaller limit, and is better told about the token.
        if (manifest && !authorized(request, response)) return;
        return answer_error(response, kTooLarge,
                            fmt::format("the body is larger than {} MiB, the maximum for a manifest",
                                        manifest::kMaxManifestBytes >> 20));
    }
    if (response.status == kTooLarge && to_channel) {
        return answer_error(response, kTooLarge,
                            "the body is larger than 1 MiB: a release whose manifest is that large "
                            "needs the admin token, or a publisher's");
    }
    std::string text = response.body;
    while (text.ends_with('\n')) text.pop_back();
    answer_error(response, response.status, text);
}

void Api::publish() {
    channels_.remind();
    if (channel_->subscribers() > 0) channel_->publish("fleet", fleet());
}

Vitals Api::vitals_with_hosts() const {
    Vitals vitals = vitals_();
    vitals.channels = &channel_state_;
    vitals.now = now_();
    return vitals;
}

std::vector<SwarmView> Api::registered(std::size_t most) const {
    TorrentFilter filter;
    filter.registered = true;
    return views(list(filter).part(0, most), 0);
}

TorrentList Api::list(const TorrentFilter& filter) const {
    TorrentList torrents(filter);
    swarms_.look_at_all([&](const SwarmGlance& swarm) { torrents.add(swarm); });
    torrents.finish();
    return torrents;
}

std::vector<SwarmView> Api::views(const std::vector<InfoHash>& torrents, std::size_t named) const {
    const UnixSeconds now = now_();
    std::vector<SwarmView> views;
    views.reserve(torrents.size());
    for (const InfoHash& torrent : torrents) {
        // Not one that has gone since.
        if (auto view = swarms_.swarm(torrent, now, named)) views.push_back(std::move(*view));
    }
    return views;
}

std::string Api::fleet() const {
    TorrentFilter filter;
    filter.order = TorrentOrder::kActivity;
    filter.once = true;
    TorrentList all = list(filter);
    const std::size_t registered = all.registered();
    std::vector<InfoHash> shown = all.part(0, std::min(registered, kRegisteredShown));
    const std::vector<InfoHash> others = all.part(registered, kOthersShown);
    const Unlisted more{registered - shown.size(), all.size() - registered - others.size()};
    shown.insert(shown.end(), others.begin(), others.end());
    return fleet_json(views(shown, kPeersNamed), more, vitals_(), now_());
}

void Api::events(http::Response& response) const {
    response.content_type = "text/event-stream";
    response.headers.emplace_back("Cache-Control", "no-store");
    response.body = http::event_frame("fleet", fleet());
    response.events = channel_;
}

void Api::torrents(const http::Request& request, http::Response& response) {
    if (reads(request)) return list_torrents(request, response);
    if (request.method == "POST") return add_torrent(request, response);
    answer_method_not_allowed(response, "GET, HEAD, POST");
}

void Api::list_torrents(const http::Request& request, http::Response& response) const {
    const auto parsed = parse_torrent_query(request.query);
    if (const auto* problem = std::get_if<std::string>(&parsed)) return answer_error(response, 400, *problem);
    const auto& query = std::get<TorrentQuery>(parsed);
    TorrentPage page;
    TorrentList all = list(query.filter);
    page.total = all.size();
    page.offset = query.offset;
    page.torrents = views(all.part(query.offset, query.limit), query.details ? kPeersNamed : 0);
    answer_json(response, torrents_json(page, query.details, now_()));
}

void Api::torrent(const http::Request& request, std::string_view hash, http::Response& response) {
    const auto info_hash = parse_info_hash(hash);
    if (!info_hash) return answer_error(response, 404, "an info-hash has 40 hex digits, or 64 of v2");
    if (request.method == "DELETE") return remove_torrent(request, *info_hash, response);
    if (!reads(request)) return answer_method_not_allowed(response, "GET, HEAD, DELETE");
    const auto parsed = parse_peer_query(request.query);
    if (const auto* problem = std::get_if<std::string>(&parsed)) return answer_error(response, 400, *problem);
    const auto& query = std::get<PeerQuery>(parsed);
    const UnixSeconds now = now_();
    const auto swarm = swarms_.swarm(*info_hash, now);
    if (!swarm) return answer_error(response, 404, "there is no such swarm");
    answer_json(response, torrent_json(*swarm, swarms_.peers(*info_hash, now, query), query.offset, now));
}

void Api::add_torrent(const http::Request& request, http::Response& response) {
    if (!authorized(request, response)) return;
    Registration torrent;
    try {
        torrent = read_registration(request.body);
    } catch (const Error& failure) {
        return answer_error(response, 400, failure.what());
    }
    nlohmann::ordered_json out{
        {"info_hashes", nlohmann::json::array()}, {"name", torrent.name}, {"size", torrent.size}};
    registry_.add(torrent, now_());
    for (const InfoHash& info_hash : torrent.info_hashes) out["info_hashes"].push_back(info_hash.hex());
    if (!persist_()) {
        return answer_error(
            response, 503,
            "the torrent is served, but the database cannot be written: a restart would forget it; "
            "check /healthz and the log, then send it again");
    }
    response.status = 201;
    answer_json(response, dump_json(out));
}

void Api::remove_torrent(const http::Request& request, const InfoHash& info_hash, http::Response& response) {
    if (!authorized(request, response)) return;
    if (!registry_.remove(info_hash, now_()))
        return answer_error(response, 404, "this torrent is not registered");
    if (!persist_()) {
        return answer_error(
            response, 503,
            "the torrent is no longer registered, but the database cannot be written: a restart would "
            "bring it back; check /healthz and the log");
    }
    answer_json(response, "{}");
}

Role Api::role_of(const http::Request& request) const {
    const fleet::Authorization sent = fleet::parse_authorization(request.header("Authorization"));
    const std::string& token = sent.token;
    // A browser also sends its password with requests from other sites' pages, so a password may only read.
    const Role most = sent.basic ? Role::kRead : Role::kOperate;
    const bool is_admin = admin_token_ && fleet::same_secret(token, *admin_token_);
    return std::min(most, is_admin ? Role::kOperate : access_.role_of(token));
}

bool Api::allows(const http::Request& request, Role needed, http::Response& response) const {
    if (needed == Role::kOperate) return authorized(request, response);
    if (!access_.asks_for_tokens() || role_of(request) >= needed) return true;
    // The page is read in a browser, which asks its user.
    response.headers.emplace_back("WWW-Authenticate",
                                  needed == Role::kRead ? R"(Basic realm="a token as password")" : "Bearer");
    answer_error(response, 401,
                 fmt::format("this needs a token that may {}: send it as 'Authorization: Bearer TOKEN'",
                             needed == Role::kRead ? "read" : "publish"));
    return false;
}

bool Api::authorized(const http::Request& request, http::Response& response) const {
    if (may_operate(request)) return true;
    response.headers.emplace_back("WWW-Authenticate", "Bearer");
    answer_error(response, 401, "send the admin token as 'Authorization: Bearer TOKEN'");
    return false;
}

}  // namespace shoal::tracker
