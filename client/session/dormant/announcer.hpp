#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <queue>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/session/dormant/tracker_exchange.hpp"
#include "client/session/dormant/udp_trackers.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/torrent_activity.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// The trackers of a torrent, tier by tier (BEP 12).
struct TrackerPlace {
    std::string url;
    int tier = 0;
    bool operator==(const TrackerPlace&) const = default;
};
using TrackerList = std::vector<TrackerPlace>;

/// Announces complete torrents to all their trackers: tens of thousands, each when its tracker wants it,
/// over few connections. Has no clock and no thread of its own: its owner calls step() about once a second.
class Announcer {
  public:
    using Clock = std::chrono::steady_clock;

    struct Options {
        bool redirects = true;  ///< followed
        std::chrono::seconds shortest_interval{0};
        std::function<std::string(const std::string& url)> fleet_authorities{};  ///< see HttpRequest
    };
    struct Torrent {
        std::vector<InfoHash> hashes;  ///< two of a hybrid one (BEP 52)
        std::shared_ptr<const TrackerList> trackers;
        std::uint64_t uploaded = 0;
        std::uint64_t downloaded = 0;
        bool known = false;  ///< the trackers were told that it has started
    };
    /// Requests that are under way to one server at a time.
    static constexpr std::size_t kAtOnce = 200;

    Announcer(fetch::HttpRequests& http, Options options, std::string peer_id, std::uint32_t key);

    /// Where peers dial. Nothing is announced before that is known.
    void listening(const Endpoint& endpoint);
    void add(TorrentId id, const Torrent& torrent, Clock::time_point now);
    /// @param goodbye  it stops; otherwise somebody else announces it from now on
    void remove(TorrentId id, bool goodbye);
    /// Asks where it is time to.
    void step(Clock::time_point now);
    /// Asks now which of them somebody downloads: see take_wanted(). Fifty with each request.
    void find_wanted();
    void take(const fetch::HttpLoop::News& news, Clock::time_point now);
    /// Torrents that somebody downloads, as their trackers say; each once.
    std::vector<TorrentId> take_wanted() { return std::exchange(wanted_, {}); }
    /// TrackerFailed if all trackers of a torrent fail, and TrackerAnswered when one of them recovers.
    std::vector<Event> take_events() { return std::exchange(events_, {}); }
    [[nodiscard]] std::vector<TrackerDetail> trackers(TorrentId id, Clock::time_point now) const;
    /// After a step: does something that is due wait for an answer to something else?
    [[nodiscard]] bool behind(Clock::time_point now) const;
    [[nodiscard]] std::uint16_t port() const { return self_.port; }
    /// Whether a `stopped` announce is queued or awaits its answer.
    [[nodiscard]] bool has_stops() const { return stops_ > 0; }

  private:
    using Key = std::uint64_t;  ///< a torrent and which of its hashes
    struct Tracker {
        Clock::time_point next;      ///< the next announce; at first: at once
        Clock::time_point answered;  ///< of the last one; at first: never
        std::string why;             ///< it failed
        int fails = 0;
        int seeds = -1;
        int leechers = -1;
        int downloads = -1;
        bool told = false;  ///< that the torrent has started
    };
    struct Entry {
        InfoHash hash;
        std::shared_ptr<const TrackerList> list;
        std::vector<Tracker> trackers;  ///< one for each of `list`
        std::uint64_t uploaded;
        std::uint64_t downloaded;
    };
    struct Stop {
        std::string url;
        SeedAnnounce announce;
    };
    /// Each server has its own queue, so that one that does not answer delays no other.
    struct Server {
        /// A time, a torrent and the index of its tracker. It is obsolete unless the time is Tracker::next.
        using Due = std::tuple<Clock::time_point, Key, std::size_t>;

        std::priority_queue<Due, std::vector<Due>, std::greater<>> announces;
        std::deque<Stop> stops;
        std::size_t under_way = 0;

        [[nodiscard]] bool has_due(Clock::time_point now) const {
            return !announces.empty() && std::get<0>(announces.top()) <= now;
        }
    };
    struct Request {
        Server* server = nullptr;
        Key key = 0;  ///< 0 if the answer is not needed
        std::size_t tracker = 0;
        bool stop = false;
    };
    struct Scrape {
        std::string tracker;
        std::vector<Key> keys;
        std::vector<InfoHash> hashes;
    };

    static Key key_of(TorrentId id, std::size_t hash) { return Key{id} << 1 | hash; }
    Server& server_of(const std::string& url);
    void schedule(Key key, Entry& entry, std::size_t tracker, Clock::time_point when);
    void announce_next(Server& server, Clock::time_point now);
    void send(const std::string& url, const SeedAnnounce& announce, const Request& request,
              Clock::time_point now);
    void answered(const Request& request, TrackerAnswer answer, Clock::time_point now);
    fetch::HttpRequests::Id ask(const std::string& url, const std::string& source = {});
    /// Where a tracker may have IPv6 and IPv4, it is to know both of our addresses (BEP 7): the one of IPv4,
    /// which is not taken by itself. Empty: one announce will do.
    [[nodiscard]] std::string other_source(const std::string& url) const;
    void scrape(const std::string& tracker, Scrape scrape);

    fetch::HttpRequests& http_;
    Options options_;
    Announcing self_;
    std::vector<Endpoint> listening_;
    std::unordered_map<Key, Entry> entries_;
    std::map<std::string, Server> servers_;  ///< by SCHEME://AUTHORITY
    std::unordered_map<fetch::HttpRequests::Id, Request> under_way_;
    UdpTrackers udp_;
    std::unordered_map<UdpTrackers::Id, Request> over_udp_;
    std::unordered_map<fetch::HttpRequests::Id, Scrape> scrapes_;  ///< under way
    std::size_t stops_ = 0;                                        ///< queued or under way
    std::vector<TorrentId> wanted_;
    std::vector<Event> events_;
};

}  // namespace shoal::client
