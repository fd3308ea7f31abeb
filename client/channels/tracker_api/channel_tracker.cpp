#include "client/channels/tracker_api/channel_tracker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "channel/change.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kMostBytes = kMaxManifestOfRelease + (std::size_t{64} << 10);

/// The tracker's own words: {"error": "..."}
std::optional<std::string> words_of(const std::string& body) {
    const auto answer = try_parse_json(body);
    constexpr std::size_t kShown = 300;
    if (answer.is_object() && answer.contains("error") && answer["error"].is_string())
        return printable(answer["error"].get<std::string>(), kShown);
    return std::nullopt;
}

}  // namespace

std::string channels_url(std::string_view announce_url) {
    if (!fetch::is_http(announce_url))
        throw Error(ExitCode::kUsage, announce_url, "not an http:// or https:// URL",
                    "use the tracker's announce URL");
    return fetch::TrackerApi{std::string(announce_url)}.url("channels");
}

void add_access_keys(fetch::HttpRequest& request, std::string_view keys) {
    if (!keys.empty()) request.headers.push_back(fmt::format("{}: {}", channel::kAccessKeysHeader, keys));
}

std::string version_problem(const fetch::HttpHead& answer) {
    if (answer.status / 100 != 2 || !is_too_old(answer.field("shoal-version"))) return {};
    return "the tracker is too old: upgrade it with 'shoal fleet join' on its machine, or with its package";
}

void forget_host(const std::string& tracker, const fleet::Fleet& fleet, const std::string& id) {
    const fetch::TrackerApi api{tracker, {}, fleet.api_token(), std::chrono::seconds(5)};
    fetch::HttpRequest request = api.request("POST", "hosts");
    request.fleet_authorities = fleet.authorities_for(tracker);
    request.body = dump_json(nlohmann::json{{"host", id}, {"left", true}});
    fetch::get_text(request, kMostBytes);
}

ChannelTracker::ChannelTracker(std::string_view announce_url, const FleetAccess& fleet,
                               const std::optional<std::string>& token)
    : url_(channels_url(announce_url)),
      api_{std::string(announce_url), fleet.authorizer(), token.value_or("")},
      takes_token_(token.has_value()) {}

ChannelTracker::Answer ChannelTracker::call(const std::string& method, const std::string& path,
                                            std::string_view body, std::chrono::milliseconds timeout,
                                            const std::vector<std::string>& headers) const {
    fetch::HttpRequest request = api_.request(method, "channels" + path);
    request.body = body;
    request.timeout = timeout;
    request.headers.emplace_back("Content-Type: application/octet-stream");
    add_access_keys(request, access_key_);
    request.headers.insert(request.headers.end(), headers.begin(), headers.end());
    request.advice = "is shoal-tracker running there? The channel's file names the address";
    fetch::HttpAnswer answer = fetch::send_for_answer(request, kMostBytes);
    if (const std::string problem = version_problem(answer.head); !problem.empty())
        throw Error(ExitCode::kFailed, url_, problem);
    // The tracker explains its errors, so this one is the proxy's: it must not count as a refused signature.
    constexpr long kFirstError = 400;
    if (answer.head.status >= kFirstError && answer.head.status != 413 && !words_of(answer.body) &&
        !fetch::proxy_in_use(request.route, request.url).empty())
        throw Error(ExitCode::kNoPeer, url_, "the answer is " + answer.head.reason,
                    "correct SHOAL_PROXY, or add the tracker's host to no_proxy");
    return answer;
}

void ChannelTracker::refuse(const Answer& answer) const {
    const std::string words =
        words_of(answer.body).value_or(fmt::format("HTTP status {}", answer.head.status));
    switch (answer.head.status) {
        case 401:
            throw Error(ExitCode::kUsage, url_, words,
                        takes_token_ ? "pass a token with the necessary role in --token-file"
                                     : "copy the current fleet file to this host and to the tracker");
        case 403:
            if (words.contains("token"))
                throw Error(ExitCode::kRefused, url_, words, "check the tracker's tokens and their roles");
            [[fallthrough]];
        case 409:
            throw Error(ExitCode::kRefused, url_, words, "'shoal channel latest' shows the current release");
        case 413:
            throw Error(ExitCode::kFailed, url_, words,
                        "if a proxy is in front of the tracker, let it accept bodies of 1 MiB");
        case 404:
            throw NotAtTracker(ExitCode::kFailed, url_, words,
                               "register it with 'shoal channel register FILE'");
        default:
            throw Error(ExitCode::kFailed, url_, words, "check the tracker's log");
    }
}

std::string ChannelTracker::publication(const std::string& name) const {
    Answer answer = call("GET", "/" + name, {});
    if (answer.head.status == 200) return std::move(answer.body);
    // Without a release it is a 404 as well; only a channel that is there has a root.
    if (answer.head.status == 404 && call("GET", "/" + name + "?part=root", {}).head.status == 200) return {};
    refuse(answer);
}

bool ChannelTracker::has_head(const std::string& name, std::string_view head) const {
    const Answer answer = call("GET", "/" + name + "?part=head", {});
    return answer.head.status == 200 && answer.body == head;
}

std::string ChannelTracker::ask(const std::string& name, const std::string& what) const {
    Answer answer = call("GET", "/" + name + "?" + what, {});
    if (answer.head.status != 200) refuse(answer);
    return std::move(answer.body);
}

std::string ChannelTracker::package(const std::string& name, const std::string& digest) const {
    return ask(name, "release=" + digest);
}

std::string ChannelTracker::root(const std::string& name, std::optional<std::int64_t> version) const {
    const std::string which = version ? fmt::format("&version={}", *version) : std::string();
    Answer answer = call("GET", fmt::format("/{}?part=root{}", name, which), {});
    if (answer.head.status == 404) return {};
    if (answer.head.status != 200) refuse(answer);
    return std::move(answer.body);
}

std::optional<std::int64_t> ChannelTracker::seeds(const std::string& info_hash) const {
    // This request only reads, so it has no token except the fleet's.
    auto request =
        fetch::TrackerApi{api_.tracker, api_.authorize}.request("GET", "torrents/" + info_hash + "?limit=1");
    add_access_keys(request, access_key_);
    const fetch::HttpAnswer answer = fetch::send_for_answer(request, kMostBytes);
    const auto swarm = try_parse_json(answer.body);
    if (!swarm.is_object() || !swarm.contains("seeds") || !swarm["seeds"].is_number_integer())
        return std::nullopt;
    return swarm["seeds"].get<std::int64_t>();
}

std::optional<std::string> ChannelTracker::forget(const std::string& name, const std::string& host) const {
    Answer answer = call("POST", "/" + name + "?forget", host);
    if (answer.head.status == 404) return std::nullopt;
    if (answer.head.status == 409)
        throw Error(ExitCode::kUsage, name, words_of(answer.body).value_or("the name is ambiguous"),
                    "pass the id that 'shoal channel hosts' shows");
    if (answer.head.status != 200) refuse(answer);
    return std::move(answer.body);
}

std::string ChannelTracker::fleet_hosts() const {
    return fetch::get_text(api_.request("GET", "hosts"), kMostBytes);
}

std::string ChannelTracker::list() const {
    Answer answer = call("GET", "", {});
    if (answer.head.status != 200) refuse(answer);
    return std::move(answer.body);
}

bool ChannelTracker::remove(const std::string& name) const {
    const Answer answer = call("DELETE", "/" + name, {});
    if (answer.head.status != 200 && answer.head.status != 404) refuse(answer);
    return answer.head.status == 200;
}

void ChannelTracker::send_heartbeat(const std::string& name, std::string_view json) const {
    const Answer answer = call("POST", "/" + name + "?watcher", json, std::chrono::seconds(2));
    if (answer.head.status == 409)
        throw OtherWatcher(
            ExitCode::kRefused, name, words_of(answer.body).value_or("it has another watcher"),
            "each release would remove the other's files, so use one channel for each directory");
    if (answer.head.status != 200) refuse(answer);
}

void ChannelTracker::send_change(const std::string& name, std::string_view change) const {
    const Answer answer = call("POST", "/" + name + "?change", change);
    if (answer.head.status != 200 && answer.head.status != 201) refuse(answer);
}

std::optional<std::string> ChannelTracker::conclude(const std::string& name, std::string_view job) const {
    Answer answer = call("POST", "/" + name + "?rollout", job);
    if (answer.head.status == 404) return std::nullopt;
    if (answer.head.status != 200) refuse(answer);
    return std::move(answer.body);
}

void ChannelTracker::require_size_accepted(const std::string& name, std::uint64_t bytes) const {
    constexpr std::uint64_t kAlwaysAccepted = 1U << 20;
    if (bytes <= kAlwaysAccepted ||
        bytes <= try_parse_json(ask(name, "status")).value("max_body_bytes", bytes))
        return;
    throw Error(
        ExitCode::kUsage, url_,
        fmt::format("refuses the manifest of this release, which will have at least {}", format_size(bytes)),
        "above 1 MiB, pass a publisher's or the admin token in --token-file");
}

void ChannelTracker::send(const std::string& method, const std::string& path, std::string_view body,
                          std::string_view change) const {
    std::vector<std::string> headers;
    if (!change.empty())
        headers.push_back(fmt::format("{}: {}", channel::kChangeHeader, encode_base64(change)));
    Answer answer = call(method, path, body, {}, headers);
    if (method == "PUT" && answer.head.status == 413 && !words_of(answer.body)) {  // from a reverse proxy
        constexpr std::size_t kPartBytes = 1'000'000;  // nginx takes 1 MiB by default
        headers.push_back(fmt::format("{}: {}", channel::kUploadHeader, sha256_hex(body)));
        for (std::size_t at = 0; at < body.size(); at += kPartBytes) {
            answer = call("POST", path.substr(0, path.find('?')) + (at == 0 ? "?first-part" : "?next-part"),
                          body.substr(at, kPartBytes), {}, {headers.back()});
            if (answer.head.status != 200) refuse(answer);
        }
        answer = call(method, path, {}, {}, headers);
    }
    if (answer.head.status != 200 && answer.head.status != 201) refuse(answer);
}

}  // namespace shoal::client
