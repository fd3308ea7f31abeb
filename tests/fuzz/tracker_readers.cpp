#include <algorithm>
#include <boost/asio/buffer.hpp>

#include "common/base/error.hpp"
#include "common/http/request_parser.hpp"
#include "common/http/server.hpp"
#include "tests/fuzz/reader.hpp"
#include "tracker/protocol/announce_query.hpp"
#include "tracker/protocol/query.hpp"
#include "tracker/protocol/udp_packet.hpp"
#include "tracker/web/api_query.hpp"
#include "tracker/web/host_report.hpp"
#include "tracker/web/registration.hpp"

namespace shoal::fuzz {
namespace {

constexpr std::size_t kMostHashes = 100;

bool read_announce(std::string_view query) {
    const auto announce = tracker::parse_announce(query);
    const auto scrape = tracker::parse_scrape(query, kMostHashes);
    const auto* const request = std::get_if<tracker::ScrapeRequest>(&scrape);
    if (request != nullptr)
        require(request->info_hashes.size() <= kMostHashes, "a scrape of too many info-hashes");
    return request != nullptr || std::holds_alternative<tracker::AnnounceRequest>(announce);
}

bool read_path(std::string_view path) {
    return tracker::parse_tracker_path(path).what != tracker::TrackerPath::What::kOther;
}

bool read_datagram(std::string_view bytes) {
    const auto packet = tracker::udp::parse(bytes);
    if (!packet) return false;
    if (const auto* const scrape = std::get_if<tracker::udp::Scrape>(&packet->body))
        require(scrape->request.info_hashes.size() <= tracker::udp::kMaxScrape,
                "a scrape that no answer has room for");
    return !std::holds_alternative<tracker::Failure>(packet->body);
}

/// The first byte says how many bytes come at a time.
bool read_request(std::string_view bytes) {
    if (bytes.empty()) return false;
    const http::ServerOptions options;
    http::RequestStorage storage;
    http::RequestParser parser(storage, options);
    const auto step = std::max<std::size_t>(1, static_cast<unsigned char>(bytes.front()));
    bytes.remove_prefix(1);
    std::size_t given = 0;
    while (!parser.is_done()) {
        if (given == bytes.size()) return false;
        given = std::min(given + step, bytes.size());
        http::beast::error_code error;
        const std::size_t used = parser.put(boost::asio::buffer(bytes.data(), given), error);
        if (error && error != http::beast::http::error::need_more) return false;
        bytes.remove_prefix(used);
        given -= used;
    }
    const http::Request request = storage.view();
    for (const http::Header& header : request.headers) static_cast<void>(request.header(header.name));
    require(request.body.size() <= options.body_limit, "a body over its limit");
    return true;
}

bool read_api(std::string_view bytes) {
    const bool registration = takes([&] { tracker::read_registration(bytes); });
    const bool report = takes([&] { tracker::receive_follower("a/b", bytes, 0); });
    const auto torrents = tracker::parse_torrent_query(bytes);
    static_cast<void>(tracker::parse_peer_query(bytes));
    return registration || report || std::holds_alternative<tracker::TorrentQuery>(torrents);
}

std::vector<std::string> datagrams() {
    const std::string id("\0\0\4\x17\x27\x10\x19\x80", 8);
    const std::string hash(20, 'h');
    return {id + std::string("\0\0\0\0\0\0\0\7", 8),
            id + std::string("\0\0\0\1\0\0\0\7", 8) + hash + std::string(20, 'p') + std::string(36, '\0') +
                "\x1a\xe1" + "\x02\x04/key",
            id + std::string("\0\0\0\2\0\0\0\7", 8) + hash + hash};
}

}  // namespace

std::vector<Reader> tracker_readers() {
    return {
        {"announce", read_announce,
         [] {
             return std::vector<std::string>{
                 "info_hash=%124Vx%9A%BC%DE%F1%23Eg%89%AB%CD%EF%124Vx%9A&peer_id=-SH0100-123456789012&port="
                 "6881&"
                 "uploaded=1&downloaded=2&left=3&compact=1&numwant=50&event=started&key=1a&ip=10.0.0.1",
                 "info_hash=aaaaaaaaaaaaaaaaaaaa&info_hash=bbbbbbbbbbbbbbbbbbbb"};
         }},
        {"path", read_path,
         [] {
             return std::vector<std::string>{"/announce", "/key/announce?a=b", "/scrape/key"};
         }},
        {"datagram", read_datagram, datagrams},
        {"request", read_request,
         [] {
             return std::vector<std::string>{
                 "\x09GET /announce?a=b HTTP/1.1\r\nHost: t\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n",
                 "\xffPOST /api HTTP/1.1\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\nabc",
                 "\x01POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n"};
         }},
        {"api", read_api, [] {
             return std::vector<std::string>{
                 "{\"info_hash\": \"" + std::string(40, 'a') + "\", \"name\": \"n\", \"size\": 5}",
                 R"({"host":"h","name":"n","labels":["a"],"state":"waiting","why":"","current":1,"newest":2,"sequence":3})",
                 "registered=true&text=a%20b&offset=1&limit=2&sort=activity"};
         }}};
}

}  // namespace shoal::fuzz
