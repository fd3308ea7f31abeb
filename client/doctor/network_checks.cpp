#include "client/doctor/network_checks.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <chrono>
#include <cstdlib>

#include "client/metainfo/resolve.hpp"
#include "client/metainfo/tracker_words.hpp"
#include "client/session/dormant/tracker_exchange.hpp"
#include "common/base/error.hpp"
#include "common/fetch/tracker_api.hpp"
#include "common/net/url.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/hex.hpp"
#include "common/text/text.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::doctor {
namespace {

using State = Check::State;

constexpr std::chrono::seconds kTimeout{5};
constexpr std::size_t kMaxAnswer = 64 * 1024;
constexpr const char* kOwnKey = "use a URL whose path begins with /announce";
constexpr const char* kUnreachable = "check the address, the host and any firewalls";

/// Returns the URL of a stop, so that the tracker gives this host's address to no peer.
std::string probe_url(const std::string& tracker, const std::string& info_hash) {
    constexpr std::uint16_t kPort = 6881;
    client::SeedAnnounce stop{.event = client::AnnounceEvent::kStopped, .left = 1};
    if (const auto bytes = from_hex<sizeof(client::InfoHash)>(info_hash))
        stop.info_hash = std::bit_cast<client::InfoHash>(*bytes);
    return client::announce_url(tracker, {.peer_id = "-SH0000-doctor000000", .port = kPort}, stop);
}

/// What libtorrent takes for the query of a forged request.
bool has_announce_parameters(const std::string& url) {
    const auto query = url.find('?');
    if (query == std::string::npos) return false;
    for (const std::string_view one : split_at(std::string_view(url).substr(query + 1), '&')) {
        const std::string name = lower_case(one.substr(0, one.find('=')));
        for (const char* known :
             {"info_hash", "event", "port", "left", "key", "uploaded", "downloaded", "corrupt", "peer_id"})
            if (name == known) return true;
    }
    return false;
}

/// Whether the server of an HTTP URL accepts a connection from this source.
bool accepts_connection(const std::string& url, const SourceAddress& source) {
    std::string server(split_url(url).value().authority);
    server.erase(0, server.rfind('@') + 1);
    if (server.ends_with(']') || !server.contains(':'))
        server += url.starts_with("https://") ? ":443" : ":80";
    return std::ranges::any_of(client::resolve(server), [&](const Endpoint& endpoint) {
        const FileDescriptor socket = source.connect(endpoint, SOCK_STREAM);
        pollfd entry{socket.get(), POLLOUT, 0};
        return socket.get() >= 0 && ::poll(&entry, 1, std::chrono::milliseconds(kTimeout).count()) > 0 &&
               entry.revents == POLLOUT;
    });
}

TrackerCheck check_http(const std::string& url, const std::string& info_hash, bool strangers,
                        const std::string& fleet_authorities, const SourceAddress& source) {
    // libcurl binds a request to an address, but not also to a device.
    if (!source.device.empty() && !accepts_connection(url, source))
        return {{"tracker " + url, State::kFail, "accepts no connection" + source.note(), kUnreachable},
                std::nullopt};
    TrackerCheck result{{"tracker " + url, State::kOk, "answers", ""}, std::nullopt};
    fetch::HttpRequest request;
    request.url = probe_url(url, info_hash);
    request.route = fetch::Route::kDirect;
    if (source.address) request.source = source.address->to_string();
    request.timeout = kTimeout;
    request.fleet_authorities = fleet_authorities;
    request.compressed = true;  // as a download asks it
    fetch::HttpAnswer answer;
    fetch::HttpSink sink;
    sink.body = [&](std::string_view bytes) {
        if (answer.body.size() + bytes.size() > kMaxAnswer) return false;
        answer.body += bytes;
        return true;
    };
    const auto began = std::chrono::steady_clock::now();
    try {
        answer.head = fetch::send(request, sink);
    } catch (const fetch::TransferError& failure) {
        if (failure.kind == fetch::TransferError::Kind::kTooManyRedirects)
            result.check = {result.check.name, State::kFail, client::http_refusal(302, "302 Found"),
                            "use the final URL of the redirects"};
        else if (!failure.handshake_advice.empty())
            result.check = {result.check.name, State::kFail, failure.detail, failure.handshake_advice};
        else
            result.check = {result.check.name, State::kFail,
                            fetch::with_proxy_note(failure.detail, request.route, url) + source.note(),
                            kUnreachable};
        return result;
    }
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    result.clock = answer.head.date;
    const bool loopback = answer.head.address && answer.head.address->is_loopback();
    const std::string refusal = client::parse_tracker_answer(answer.body).why;
    const bool bencoded = refusal != client::kNoAnnounceThere;
    if (bencoded && !refusal.empty()) {
        result.check.found = fmt::format("answers, and refuses: {}", refusal);
        if (!info_hash.empty()) {
            result.check.state = State::kFail;
            result.check.advice = "register the torrent with the tracker, or use the URL with your key";
        }
    } else if (answer.head.status >= 300) {
        result.check = {result.check.name, State::kFail,
                        client::http_refusal(static_cast<int>(answer.head.status), answer.head.reason),
                        "check the URL, and the tracker's log"};
    } else if (!bencoded) {
        result.check = {result.check.name, State::kFail, client::kNoAnnounceThere,
                        "the URL should end in /announce"};
    } else if (strangers && ((loopback && !split_url(url).value().target.starts_with("/announce")) ||
                             has_announce_parameters(url))) {
        result.check = {result.check.name, State::kFail, client::kForgedRequestRule, kOwnKey};
    } else {
        result.check.found = fmt::format("answers in {:.0f} ms", took.count());
    }
    return result;
}

/// Sends `packet` and waits for one that is told to be the answer; empty: none came.
std::string ask_by_udp(const Endpoint& endpoint, const std::string& packet, const SourceAddress& source) {
    // Connected: only the other end's packets come in, and an ICMP refusal ends the wait.
    const FileDescriptor socket = source.connect(endpoint, SOCK_DGRAM);
    const int fd = socket.get();
    if (fd < 0) return {};
    std::string answer;
    constexpr int kTries = 3;  // a lost packet is no verdict
    constexpr int kWaitMilliseconds = 1500;
    for (int i = 0; i < kTries && answer.empty(); ++i) {
        if (::send(fd, packet.data(), packet.size(), 0) < 0) break;
        pollfd entry{fd, POLLIN, 0};
        if (::poll(&entry, 1, kWaitMilliseconds) <= 0) continue;
        std::array<char, 2048> buffer{};
        const ssize_t n = ::recv(fd, buffer.data(), buffer.size(), 0);
        if (n < 0) break;
        answer.assign(buffer.data(), static_cast<std::size_t>(n));
    }
    return answer;
}

/// The answer of the first address that gives one.
std::string ask_by_udp(const std::string& host_and_port, const std::string& packet, const Sources& sources) {
    for (const Endpoint& endpoint : client::resolve(host_and_port)) {
        for (const SourceAddress& source : sources) {
            std::string answer = ask_by_udp(endpoint, packet, source);
            if (!answer.empty()) return answer;
        }
    }
    return {};
}

TrackerCheck check_udp(const std::string& url, const Sources& sources) {
    using namespace std::string_literals;
    // BEP 15: protocol id, action 0 (connect), a transaction id that comes back.
    const std::string packet = "\0\0\x04\x17\x27\x10\x19\x80\0\0\0\0doct"s;
    TrackerCheck result{{"tracker " + url, State::kOk, "answers", ""}, std::nullopt};
    const std::string answer = ask_by_udp(std::string(split_url(url).value().authority), packet, sources);
    if (answer.size() < 16 || answer.substr(0, 8) != "\0\0\0\0doct"s)
        result.check = {result.check.name, State::kFail, "does not answer" + sources.front().note(),
                        kUnreachable};
    return result;
}

/// Returns the result of the first source that reaches the tracker, or else the first failure.
TrackerCheck check_http(const std::string& url, const std::string& info_hash, bool strangers,
                        const std::string& fleet_authorities, const Sources& sources) {
    std::optional<TrackerCheck> first;
    for (const SourceAddress& source : sources) {
        TrackerCheck result = check_http(url, info_hash, strangers, fleet_authorities, source);
        if (result.check.advice != kUnreachable) return result;
        if (!first) first = std::move(result);
    }
    return first.value();
}

}  // namespace

TrackerCheck check_tracker(const std::string& url, const std::string& info_hash, bool strangers,
                           const Sources& sources, const std::string& fleet_authorities) {
    try {
        if (url.starts_with("udp://")) return check_udp(url, sources);
        if (fetch::is_http(url)) return check_http(url, info_hash, strangers, fleet_authorities, sources);
    } catch (const Error& error) {
        return {{"tracker " + url, State::kFail, error.what(), kUnreachable}, std::nullopt};
    }
    return {{"tracker " + url, State::kFail, "not a tracker", "write it like http://host:6969/announce"},
            std::nullopt};
}

TrackerCheck check_fleet_tracker(const std::string& url, const fleet::Fleet& fleet,
                                 const std::string& info_hash, const Sources& sources) {
    const std::string url_with_key = fleet.announce_url(url);
    const std::string name = "tracker " + url;
    if (url_with_key.empty())
        return {
            {name, State::kWarn, "not used: it is not in the fleet file", "use one of the fleet's trackers"},
            std::nullopt};
    TrackerCheck result =
        check_tracker(url_with_key, info_hash, false, sources, fleet.authorities_for(url_with_key));
    result.check.name = name;
    result.check.found = without_url_secrets(result.check.found);
    const auto is_refused = [](const TrackerCheck& one) { return one.check.found.contains("closed fleet"); };
    if (is_refused(result))
        result.check = {name, State::kFail, "it does not accept this host's fleet file",
                        "copy the current fleet file to this host and to the tracker"};
    else if (result.check.state == State::kOk && fetch::is_http(url) &&
             !is_refused(check_tracker(url, "", false, sources)))
        result.check = {name, State::kFail, "it also answers outsiders",
                        "copy the fleet file to the tracker"};
    return result;
}

std::optional<Check> check_tracker_proxy(const std::string& url, const client::FleetAccess& fleet) {
    const std::string proxy = fetch::is_http(url) ? fetch::proxy_in_use(fetch::Route::kTrackerApi, url) : "";
    if (proxy.empty()) return std::nullopt;
    const fetch::TrackerApi api{
        .tracker = url, .authorize = fleet.authorizer(), .timeout = kTimeout, .redirects = true};
    Check check{"proxy " + proxy, State::kFail, "",
                "correct SHOAL_PROXY, or add the tracker's host to no_proxy"};
    try {
        constexpr long kFound = 200;
        constexpr long kNeedsToken = 401;
        fetch::HttpRequest request = api.request("GET", "torrents?limit=1");
        request.advice = "";
        const fetch::HttpHead head = fetch::send(request, {});
        if (head.status == kFound || (head.status == kNeedsToken && !fleet.current()))
            return Check{check.name, State::kOk, "reaches the API of " + api.server(), ""};
        check.found = fmt::format("the API of {} answers {}", api.server(), head.reason);
    } catch (const Error& error) {
        check.found = error.what();
    }
    return check;
}

Check check_clock(const std::vector<std::int64_t>& theirs, std::int64_t ours) {
    constexpr std::int64_t kTolerance = 30;  // seconds; TLS and logs of a fleet mind more than that
    if (theirs.empty()) return {"clock", State::kOk, "not compared: no tracker sent its time", ""};
    std::int64_t nearest = ours - theirs.front();
    for (const std::int64_t one : theirs) {
        if (std::abs(ours - one) < std::abs(nearest)) nearest = ours - one;
    }
    if (std::abs(nearest) <= kTolerance)
        return {"clock", State::kOk, fmt::format("within {} s of the tracker's", std::abs(nearest)), ""};
    return {"clock", State::kWarn,
            fmt::format("{} s {} the tracker's", std::abs(nearest), nearest > 0 ? "ahead of" : "behind"),
            "set one of the clocks (NTP): certificates and logs depend on it"};
}

Check check_dht_node(const std::string& node, const Sources& sources) {
    Check check{"DHT node " + node, State::kOk, "answers", ""};
    try {
        const std::string answer =
            ask_by_udp(node, "d1:ad2:id20:shoal-doctor-0000000e1:q4:ping1:t2:dr1:y1:qe", sources);
        if (!answer.contains("1:y1:r"))
            check = {check.name, State::kFail, "does not answer" + sources.front().note(), kUnreachable};
    } catch (const Error& error) {
        check = {check.name, State::kFail, error.what(), kUnreachable};
    }
    return check;
}

Check check_web_seed(const std::string& url, std::string_view manifest, const webseed::Rules& rules) {
    Check check{"web seed " + url, State::kOk, "has the content", ""};
    const webseed::Finding finding = webseed::look_at(url, manifest, 0, rules, [] { return false; });
    if (finding.bad()) return {check.name, State::kFail, finding.why, finding.advice};
    if (finding.state == webseed::Finding::State::kUnclear)
        return {check.name, State::kWarn, finding.why, ""};
    if (finding.url != url) check.found += ", redirected to " + finding.url;
    return check;
}

}  // namespace shoal::doctor
