#include <nlohmann/json.hpp>
#include "client/channels/tracker_api/head_feed.hpp"
#include "client/channels/tracker_api/rollout_waves.hpp"
#include "client/remote/torrent_row.hpp"
#include "client/session/dormant/announcer.hpp"
#include "client/session/dormant/udp_trackers.hpp"
#include "common/text/parse_json.hpp"
#include "tests/client/channels/tracker_api/fake_requests.hpp"
#include "tests/fuzz/bencode_change.hpp"
#include "tests/fuzz/reader.hpp"
#include "tracker/shared/channel_bytes.hpp"
#include "tracker/shared/record_bytes.hpp"

/// What servers answer: a tracker, a daemon, and the Redis that trackers share.
namespace shoal::fuzz {
namespace {

/// However the bytes are cut on their way, they say the same.
bool read_heads(std::string_view bytes) {
    const std::vector<client::HeadNews> all = client::HeadEvents().take(bytes);
    client::HeadEvents events;
    std::size_t count = 0;
    constexpr std::size_t kStep = 7;
    for (std::size_t at = 0; at < bytes.size(); at += kStep)
        count += events.take(bytes.substr(at, kStep)).size();
    require(count == all.size(), "events that come in parts are others");
    return !all.empty();
}

bool read_tracker_answer(std::string_view bytes) {
    constexpr std::int64_t kNow = 1'800'000'000;
    const bool hosts = takes([&] { client::read_hosts(std::string(bytes), kNow); });
    return read_heads(bytes) || hosts;
}

/// The bytes answer an announce of a dormant torrent, and a scrape.
bool read_announce_answer(std::string_view bytes) {
    using namespace std::chrono_literals;
    client::FakeRequests http;
    client::Announcer announcer(http, {}, std::string(20, 'p'), 1);
    const client::Announcer::Clock::time_point now{1h};
    client::Announcer::Torrent torrent;
    torrent.hashes.emplace_back().fill('h');
    torrent.trackers =
        std::make_shared<const client::TrackerList>(client::TrackerList{{"http://t/announce"}});
    announcer.listening({IpAddress::v4({10, 0, 0, 1}), 6881});
    announcer.add(1, torrent, now);
    announcer.step(now);
    announcer.find_wanted();
    fetch::HttpLoop::News news{0, std::string(bytes), true, {}, {}};
    news.head.status = 200;
    for (news.id = 1; news.id <= 2; ++news.id) announcer.take(news, now);
    const std::size_t requests = http.urls.size();
    announcer.step(now);
    require(http.urls.size() == requests, "an answer makes it announce again at once");
    const client::TrackerDetail tracker = announcer.trackers(1, now).at(0);
    require(std::chrono::seconds(tracker.next_in) <= 24h, "an answer ends its announces for more than a day");
    require(std::min({tracker.seeds, tracker.leechers, tracker.downloads}) >= -1, "a count below zero");
    for (const client::TorrentId wanted : announcer.take_wanted())
        require(wanted == 1, "a torrent that there is not");
    return tracker.why.empty();
}

bool read_udp_answer(std::string_view bytes) {
    const auto said = client::parse_udp_tracker_packet(bytes);
    if (!said) return false;
    const client::TrackerAnswer& answer = said->answer;
    const bool has_counts = answer.seeds >= 0 && answer.leechers >= 0 && answer.interval >= 0;
    require(int{said->connection.has_value()} + int{!answer.why.empty()} + int{has_counts} == 1,
            "a packet is not one of connection, refusal and answer");
    return true;
}

bool read_daemon_answer(std::string_view bytes) try {
    return takes([&] {
        for (const remote::TorrentRow& row : remote::read_rows(parse_json(bytes)))
            for (const auto& text : {remote::state_text(row), remote::error_text(row), remote::eta_text(row),
                                     remote::ratio_text(row), remote::age_text(row, 0)})
                static_cast<void>(text);
    });
} catch (const nlohmann::json::exception&) {
    return false;  // the RPC client refuses it
}

bool read_shared(std::string_view bytes) {
    using namespace tracker::shared;  // NOLINT(google-build-using-namespace)
    const auto swarms = read_batch(bytes);
    if (swarms) {
        const std::string again = batch_bytes({swarms->removed_peers, swarms->swarms, swarms->peers});
        const auto read = read_batch(again);
        require(read && batch_bytes({read->removed_peers, read->swarms, read->peers}) == again,
                "a batch is another one when it is written and read");
    }
    const auto channels = read_channel_batch(bytes);
    if (channels)
        require(read_channel_batch(channel_batch_bytes(*channels)).has_value(),
                "a batch of channels cannot be read again");
    return swarms || channels;
}

std::vector<std::string> batches() {
    using namespace tracker;  // NOLINT(google-build-using-namespace)
    PeerRecord peer;
    peer.contact.ipv4 = {10, 0, 0, 1};
    peer.contact.port4 = 6881;
    const RemovedPeer removed{0, {}, peer.contact, 5, 6};
    SwarmRecord swarm;
    swarm.name = "model";
    swarm.counts = {{1, 2}};
    Changes channels;
    channels.removed_channels = {"old"};
    channels.reports.push_back({"follower", "models", "a", "{}"});
    EventRecord event;
    event.channel = "models";
    event.what = "published";
    channels.events.push_back(event);
    return {shared::batch_bytes({{&removed, 1}, {&swarm, 1}, {&peer, 1}}),
            shared::channel_batch_bytes(channels)};
}

}  // namespace

std::vector<Reader> answer_readers() {
    return {
        {"tracker_answer", read_tracker_answer,
         [] {
             return std::vector<std::string>{
                 R"({"now":1800000000,"hosts":[{"host":"a","name":"n","labels":["x"],"state":"healthy","why":"","newest":1,"sequence":2,"seen_at":3}]})",
                 "event: head\ndata: {\"head\":\"ZGU=\",\"root_version\":1}\n\n"};
         }},
        {"announce_answer", read_announce_answer,
         [] {
             return std::vector<std::string>{
                 "d8:completei2e10:downloadedi3e10:incompletei1e8:intervali600e12:min intervali5e5:peers0:e",
                 "d5:filesd20:hhhhhhhhhhhhhhhhhhhhd8:completei1e10:incompletei1eeee"};
         },
         change_bencode},
        {"udp_answer", read_udp_answer,
         [] {
             using namespace std::string_literals;
             return std::vector<std::string>{"\0\0\0\0trid87654321"s, "\0\0\0\1trid\0\0\1\0\0\0\0\1\0\0\0\2"s,
                                             "\0\0\0\3tridno"s};
         }},
        {"daemon_answer", read_daemon_answer,
         [] {
             return std::vector<std::string>{
                 R"({"torrents":[{"id":1,"name":"n","hashString":"a","downloadDir":"/d","status":4,"isFinished":false,"percentDone":0.5,)"
                 R"("recheckProgress":0,"sizeWhenDone":9,"leftUntilDone":4,"downloadedEver":5,"uploadedEver":0,"rateDownload":1,)"
                 R"("rateUpload":0,"downloadLimit":7,"downloadLimited":true,"uploadLimit":0,"uploadLimited":false,"peersConnected":1,)"
                 R"("eta":4,"uploadRatio":0.1,"error":2,"errorString":"no","labels":["a"],"shoalSlow":{"cause":"c","why":"w"},)"
                 R"("shoalWebSeeds":[{"url":"http://w/","why":null}]}]})"};
         }},
        {"shared_batch", read_shared, batches}};
}

}  // namespace shoal::fuzz
