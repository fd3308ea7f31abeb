#include "client/session/dormant/announcer.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "client/metainfo/tracker_words.hpp"
#include "common/net/url.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kLongestAnswer = 64 << 10;
constexpr std::chrono::milliseconds kAnnounceTimeout = 30s;
constexpr std::chrono::seconds kFirstRetry = 5s;
constexpr std::chrono::seconds kLongestRetry = 30min;
constexpr std::chrono::seconds kUsualInterval = 30min;
/// Whatever a tracker says. A number of centuries would overflow the clock.
constexpr std::chrono::seconds kLongestInterval = 24h;
constexpr long kFound = 200;

std::chrono::seconds retry_after(int fails) {
    return std::min(kLongestRetry, kFirstRetry * (1 << std::min(fails - 1, 10)));
}

}  // namespace

Announcer::Announcer(fetch::HttpRequests& http, Options options, std::string peer_id, std::uint32_t key)
    : http_(http), options_(std::move(options)), self_{std::move(peer_id), key, 0} {}

void Announcer::listening(const Endpoint& endpoint) {
    listening_.push_back(endpoint);
    // The first address is reported again if its port is reopened.
    if (endpoint.address == listening_.front().address) self_.port = endpoint.port;
}

void Announcer::add(TorrentId id, const Torrent& torrent, Clock::time_point now) {
    for (std::size_t i = 0; i < torrent.hashes.size(); ++i) {
        const Key key = key_of(id, i);
        Entry& entry = entries_[key];
        entry = {torrent.hashes[i], torrent.trackers, {}, torrent.uploaded, torrent.downloaded};
        entry.trackers.resize(torrent.trackers->size());
        for (std::size_t tracker = 0; tracker < entry.trackers.size(); ++tracker) {
            entry.trackers[tracker].told = torrent.known;
            schedule(key, entry, tracker, now);
        }
    }
}

void Announcer::remove(TorrentId id, bool goodbye) {
    for (std::size_t i = 0; i < 2; ++i) {
        const auto found = entries_.find(key_of(id, i));
        if (found == entries_.end()) continue;
        const Entry& entry = found->second;
        for (std::size_t tracker = 0; goodbye && tracker < entry.trackers.size(); ++tracker) {
            if (!entry.trackers[tracker].told || entry.trackers[tracker].fails > 0) continue;
            const SeedAnnounce stop{entry.hash, entry.uploaded, entry.downloaded, AnnounceEvent::kStopped};
            const std::string& url = (*entry.list)[tracker].url;
            server_of(url).stops.push_back({url, stop});
            ++stops_;
        }
        entries_.erase(found);
    }
}

void Announcer::step(Clock::time_point now) {
    if (self_.port == 0) return;
    for (UdpTrackers::Answer& one : udp_.step(now))
        if (const auto asked = over_udp_.extract(one.id))
            answered(asked.mapped(), std::move(one.answer), now);
    for (auto& [name, server] : servers_) {
        for (; server.under_way < kAtOnce && !server.stops.empty(); server.stops.pop_front())
            send(server.stops.front().url, server.stops.front().announce, {.server = &server, .stop = true},
                 now);
        while (server.under_way < kAtOnce && server.has_due(now)) announce_next(server, now);
    }
}

bool Announcer::behind(Clock::time_point now) const {
    return std::ranges::any_of(servers_, [now](const auto& named) {
        return named.second.under_way >= kAtOnce && named.second.has_due(now);
    });
}

Announcer::Server& Announcer::server_of(const std::string& url) {
    return servers_[std::string(split_url(url).value_or(UrlText{}).server)];
}

void Announcer::schedule(Key key, Entry& entry, std::size_t tracker, Clock::time_point when) {
    entry.trackers[tracker].next = when;
    server_of((*entry.list)[tracker].url).announces.emplace(when, key, tracker);
}

void Announcer::announce_next(Server& server, Clock::time_point now) {
    const auto [when, key, tracker] = server.announces.top();
    server.announces.pop();
    const auto found = entries_.find(key);
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    if (tracker >= entry.trackers.size() || entry.trackers[tracker].next != when) return;
    schedule(key, entry, tracker, now + 2 * kAnnounceTimeout);  // by then there is an answer
    const AnnounceEvent event = entry.trackers[tracker].told ? AnnounceEvent::kNone : AnnounceEvent::kStarted;
    send((*entry.list)[tracker].url, {entry.hash, entry.uploaded, entry.downloaded, event},
         {.server = &server, .key = key, .tracker = tracker}, now);
}

void Announcer::send(const std::string& url, const SeedAnnounce& announce, const Request& request,
                     Clock::time_point now) {
    ++request.server->under_way;
    if (is_udp_tracker(url)) {
        over_udp_[udp_.announce(url, self_, announce, now)] = request;
        return;
    }
    const std::string query = announce_url(url, self_, announce);
    under_way_[ask(query)] = request;
    // A tracker with one address family gives the same answer twice.
    if (const std::string other = other_source(url); !other.empty() && !request.stop) {
        ++request.server->under_way;
        under_way_[ask(query, other)] = {.server = request.server};
    }
}

std::string Announcer::other_source(const std::string& url) const {
    const auto tracker = parse_url(url);
    if (!tracker || IpAddress::parse(tracker->host)) return {};
    const auto reaches_far = [](const IpAddress& address, std::size_t bytes) {
        constexpr char kLinkLocal = '\xfe';
        return address.bytes().size() == bytes && !address.is_loopback() && address.bytes()[0] != kLinkLocal;
    };
    std::string source;
    bool has_v6 = false;
    for (const Endpoint& endpoint : listening_) {
        if (reaches_far(endpoint.address, 4)) source = endpoint.address.to_string();
        has_v6 = has_v6 || reaches_far(endpoint.address, 16);
    }
    return has_v6 ? source : std::string();
}

fetch::HttpRequests::Id Announcer::ask(const std::string& url, const std::string& source) {
    fetch::HttpRequest request;
    request.url = url;
    request.advice = "";
    request.route = fetch::Route::kDirect;
    request.redirects = options_.redirects;
    request.timeout = kAnnounceTimeout;
    if (options_.fleet_authorities) request.fleet_authorities = options_.fleet_authorities(url);
    request.source = source;
    // Its address is what the tracker tells others.
    if (listening_.size() == 1 && !listening_.front().address.is_unspecified())
        request.source = listening_.front().address.to_string();
    return http_.ask(std::move(request), kLongestAnswer);
}

void Announcer::find_wanted() {
    constexpr std::size_t kHashes = 50;  // a URL of 3 KB, which trackers take
    std::set<std::string> busy;
    for (const auto& [id, scrape] : scrapes_) busy.insert(scrape.tracker);
    std::map<std::string, Scrape> asked;
    for (auto& [key, entry] : entries_) {
        for (std::size_t tracker = 0; tracker < entry.trackers.size(); ++tracker) {
            const std::string& url = (*entry.list)[tracker].url;
            if (is_udp_tracker(url) || busy.contains(url)) continue;
            Scrape& next = asked[url];
            next.keys.push_back(key);
            next.hashes.push_back(entry.hash);
            if (next.keys.size() == kHashes) scrape(url, std::exchange(next, {}));
        }
    }
    for (auto& [url, last] : asked)
        if (!last.keys.empty()) scrape(url, std::move(last));
}

void Announcer::scrape(const std::string& tracker, Scrape scrape) {
    const std::string url = scrape_url(tracker, scrape.hashes);
    scrape.tracker = tracker;
    if (!url.empty()) scrapes_[ask(url)] = std::move(scrape);
}

void Announcer::take(const fetch::HttpLoop::News& news, Clock::time_point now) {
    if (const auto scrape = scrapes_.extract(news.id)) {
        const std::vector<Key>& keys = scrape.mapped().keys;
        for (const std::size_t i : client::find_wanted(news.body, scrape.mapped().hashes))
            wanted_.push_back(static_cast<TorrentId>(keys[i] >> 1));
        return;
    }
    const auto asked = under_way_.find(news.id);
    if (asked == under_way_.end()) return;
    const Request request = asked->second;
    under_way_.erase(asked);
    TrackerAnswer answer;
    if (news.error)
        answer.why = news.error->what();
    else if (answer = parse_tracker_answer(news.body); news.head.status != kFound)
        answer.why = http_refusal(static_cast<int>(news.head.status), news.head.reason);
    answered(request, std::move(answer), now);
}

void Announcer::answered(const Request& request, TrackerAnswer answer, Clock::time_point now) {
    --request.server->under_way;
    if (request.stop) --stops_;
    const auto found = entries_.find(request.key);
    if (found == entries_.end() || request.tracker >= found->second.trackers.size()) return;
    Entry& entry = found->second;
    Tracker& tracker = entry.trackers[request.tracker];
    const auto id = static_cast<TorrentId>(request.key >> 1);
    const std::string& url = (*entry.list)[request.tracker].url;
    if (answer.why.empty()) {
        if (tracker.fails > 0) events_.emplace_back(TrackerAnswered{id, url, 0});
        const auto interval = answer.interval > 0
                                  ? std::min(std::chrono::seconds(answer.interval), kLongestInterval)
                                  : kUsualInterval;
        tracker = {now + std::max(interval, options_.shortest_interval),
                   now,
                   {},
                   0,
                   answer.seeds,
                   answer.leechers,
                   answer.downloads,
                   true};
        if (answer.leechers > 0) wanted_.push_back(id);
    } else {
        tracker.why = std::move(answer.why);
        tracker.next = now + retry_after(++tracker.fails);
        if (std::ranges::count(entry.trackers, 0, &Tracker::fails) == 0)
            events_.emplace_back(TrackerFailed{id, url, tracker.why});
    }
    schedule(request.key, entry, request.tracker, tracker.next);
}

std::vector<TrackerDetail> Announcer::trackers(TorrentId id, Clock::time_point now) const {
    std::vector<TrackerDetail> details;
    const auto found = entries_.find(key_of(id, 0));
    if (found == entries_.end()) return details;
    const auto seconds = [](Clock::duration time) {
        return std::chrono::duration_cast<std::chrono::seconds>(time).count();
    };
    const Entry& entry = found->second;
    for (std::size_t i = 0; i < entry.trackers.size(); ++i) {
        const Tracker& from = entry.trackers[i];
        TrackerDetail tracker;
        tracker.url = (*entry.list)[i].url;
        tracker.tier = (*entry.list)[i].tier;
        tracker.verified = from.told;
        tracker.why = from.why;
        tracker.seeds = from.seeds;
        tracker.leechers = from.leechers;
        tracker.downloads = from.downloads;
        tracker.next_in = std::max<std::int64_t>(0, seconds(from.next - now));
        details.push_back(std::move(tracker));
    }
    return details;
}

}  // namespace shoal::client
