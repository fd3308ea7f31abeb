#include "client/session/dormant/announcer.hpp"

#include <algorithm>
#include <map>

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
    : http_(http), options_(options), self_{std::move(peer_id), key, 0} {}

void Announcer::listening(const Endpoint& endpoint) {
    listening_.push_back(endpoint);
    // The first address is reported again if its port is reopened.
    if (endpoint.address == listening_.front().address) self_.port = endpoint.port;
}

void Announcer::add(TorrentId id, const Torrent& torrent, Clock::time_point now) {
    for (std::size_t i = 0; i < torrent.hashes.size(); ++i) {
        Entry entry{torrent.hashes[i], torrent.trackers, {}, torrent.uploaded, torrent.downloaded, now};
        entry.trackers.resize(torrent.trackers->size());
        for (Tracker& tracker : entry.trackers) {
            tracker.next = now;
            tracker.told = torrent.known;
        }
        const Key key = key_of(id, i);
        wait_in_line(key, entries_[key] = std::move(entry));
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
            if (is_udp_tracker(url))
                udp_.announce(url, self_, stop, Clock::now());
            else
                farewells_.push_back(announce_url(url, self_, stop));
        }
        entries_.erase(found);
    }
}

void Announcer::step(Clock::time_point now) {
    if (self_.port == 0) return;
    for (UdpTrackers::Answer& one : udp_.step(now))
        if (const auto asked = over_udp_.extract(one.id))
            answered(asked.mapped(), std::move(one.answer), now);
    while (under_way_.size() < kAtOnce && !farewells_.empty()) {
        under_way_[ask(farewells_.front())] = {};
        farewells_.pop_front();
    }
    while (under_way_.size() + over_udp_.size() < kAtOnce && !line_.empty() && line_.top().first <= now) {
        const auto [when, key] = line_.top();
        line_.pop();
        const auto found = entries_.find(key);
        if (found != entries_.end() && found->second.next == when) announce(key, found->second, now);
    }
}

void Announcer::for_each_asked(Entry& entry, const std::function<void(std::size_t)>& visit) const {
    bool works = false;
    for (std::size_t i = 0; i < entry.trackers.size(); ++i) {
        const bool next_tier = i > 0 && (*entry.list)[i].tier != (*entry.list)[i - 1].tier;
        if (works && (next_tier || !options_.whole_tiers)) return;
        visit(i);
        works = works || entry.trackers[i].fails == 0;
    }
}

void Announcer::announce(Key key, Entry& entry, Clock::time_point now) {
    for_each_asked(entry, [&](std::size_t i) {
        Tracker& tracker = entry.trackers[i];
        if (tracker.next > now) return;
        tracker.next = now + 2 * kAnnounceTimeout;  // by then there is an answer
        const AnnounceEvent event = tracker.told ? AnnounceEvent::kNone : AnnounceEvent::kStarted;
        const SeedAnnounce seed{entry.hash, entry.uploaded, entry.downloaded, event};
        const std::string& place = (*entry.list)[i].url;
        if (is_udp_tracker(place)) {
            over_udp_[udp_.announce(place, self_, seed, now)] = {key, i};
            return;
        }
        const std::string url = announce_url(place, self_, seed);
        under_way_[ask(url)] = {key, i};
        // Who has one kind alone answers the same again.
        if (const std::string other = other_source(place); !other.empty()) under_way_[ask(url, other)] = {};
    });
    wait_in_line(key, entry);
}

void Announcer::wait_in_line(Key key, Entry& entry) {
    entry.next = Clock::time_point::max();
    for_each_asked(entry, [&](std::size_t i) { entry.next = std::min(entry.next, entry.trackers[i].next); });
    line_.emplace(entry.next, key);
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
    request.source = source;
    // Its address is what the tracker tells others.
    if (listening_.size() == 1 && !listening_.front().address.is_unspecified())
        request.source = listening_.front().address.to_string();
    return http_.ask(std::move(request), kLongestAnswer);
}

void Announcer::find_wanted() {
    constexpr std::size_t kHashes = 50;  // a URL of 3 KB, which trackers take
    if (!scrapes_.empty()) return;
    std::map<std::string, Scrape> asked;
    for (auto& [key, entry] : entries_) {
        for_each_asked(entry, [&, key = key, &entry = entry](std::size_t tracker) {
            const std::string& url = (*entry.list)[tracker].url;
            if (is_udp_tracker(url)) return;
            Scrape& next = asked[url];
            next.keys.push_back(key);
            next.hashes.push_back(entry.hash);
            if (next.keys.size() == kHashes) scrape(url, std::exchange(next, {}));
        });
    }
    for (auto& [url, last] : asked)
        if (!last.keys.empty()) scrape(url, std::move(last));
}

void Announcer::scrape(const std::string& tracker, Scrape scrape) {
    const std::string url = scrape_url(tracker, scrape.hashes);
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
    const auto found = entries_.find(request.key);
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    Tracker& tracker = entry.trackers.at(request.tracker);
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
        events_.emplace_back(TrackerFailed{id, url, answer.why});
        tracker.why = std::move(answer.why);
        tracker.next = now + retry_after(++tracker.fails);
    }
    wait_in_line(request.key, entry);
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
