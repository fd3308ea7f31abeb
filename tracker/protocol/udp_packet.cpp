#include "tracker/protocol/udp_packet.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "common/net/big_endian.hpp"
#include "tracker/protocol/compact_peers.hpp"

namespace shoal::tracker::udp {
namespace {

constexpr std::uint64_t kProtocolId = 0x41727101980;
constexpr std::size_t kHeader = 16;
constexpr std::size_t kAnnounceSize = 98;
enum Action : std::uint32_t { kConnect = 0, kAnnounce = 1, kScrape = 2, kError = 3 };

template <class Number>
Number read(std::string_view bytes, std::size_t at) {
    return read_big_endian<Number>(bytes.substr(at, sizeof(Number)));
}

/// Serves statistics only: a negative number is none.
std::uint64_t read_total(std::string_view bytes, std::size_t at) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(read<std::int64_t>(bytes, at), 0));
}

Event event_of(std::uint32_t number) {
    // 4 is as libtorrent says it; BEP 21 has no number for it.
    static constexpr std::array kEvents{Event::kNone, Event::kCompleted, Event::kStarted, Event::kStopped,
                                        Event::kPaused};
    return number < kEvents.size() ? kEvents[number] : Event::kNone;
}

/// BEP 41: (0) ends, (1) is padding, (2, length, text) is a part of the request string; others are skipped by
/// their length.
std::string read_request_string(std::string_view options) {
    std::string text;
    while (!options.empty() && options[0] != 0) {
        if (options[0] == 1) {
            options.remove_prefix(1);
            continue;
        }
        if (options.size() < 2) break;
        const auto length = static_cast<std::size_t>(static_cast<std::uint8_t>(options[1]));
        if (options[0] == 2) text += options.substr(2, length);
        options.remove_prefix(std::min(options.size(), 2 + length));
    }
    return text;
}

// Built where it stays: moving a request is a good part of reading it.
void parse_announce(std::string_view bytes, Body& body) {
    if (bytes.size() < kAnnounceSize) {
        body = Failure{"the announce is too short"};
        return;
    }
    Announce& announce = body.emplace<Announce>();
    AnnounceRequest& request = announce.request;
    request.info_hash = *InfoHash::from_bytes(bytes.substr(16, 20));
    request.peer_id = *PeerId::from_bytes(bytes.substr(36, 20));
    request.downloaded = read_total(bytes, 56);
    const auto left = read<std::uint64_t>(bytes, 64);
    if (left <= kMostLeft) request.left = left;
    request.uploaded = read_total(bytes, 72);
    request.event = event_of(read<std::uint32_t>(bytes, 80));
    if (const auto ip = read<std::uint32_t>(bytes, 84); ip != 0) {
        request.ip.emplace();
        request.ip->address =
            IpAddress::v4({static_cast<std::uint8_t>(ip >> 24), static_cast<std::uint8_t>(ip >> 16),
                           static_cast<std::uint8_t>(ip >> 8), static_cast<std::uint8_t>(ip)});
    }
    request.key = read<std::uint32_t>(bytes, 88);
    const auto numwant = read<std::int32_t>(bytes, 92);
    if (numwant >= 0) request.numwant = static_cast<std::uint32_t>(numwant);
    request.port = read<std::uint16_t>(bytes, 96);
    announce.request_string = read_request_string(bytes.substr(kAnnounceSize));
}

void parse_scrape(std::string_view bytes, Body& body) {
    bytes.remove_prefix(kHeader);
    if (bytes.size() < InfoHash::kSize || bytes.size() % InfoHash::kSize != 0) {
        body = Failure{"the scrape does not hold whole info-hashes"};
        return;
    }
    Scrape& scrape = body.emplace<Scrape>();
    const std::size_t count = std::min(bytes.size() / InfoHash::kSize, kMaxScrape);
    for (std::size_t i = 0; i < count; ++i) {
        scrape.request.info_hashes.push_back(
            *InfoHash::from_bytes(bytes.substr(i * InfoHash::kSize, InfoHash::kSize)));
    }
}

}  // namespace

std::optional<Packet> parse(std::string_view bytes) {
    std::optional<Packet> packet;
    if (bytes.size() < kHeader) return packet;
    packet.emplace();
    packet->connection_id = read<std::uint64_t>(bytes, 0);
    packet->transaction = read<std::uint32_t>(bytes, 12);
    switch (read<std::uint32_t>(bytes, 8)) {
        case kConnect:
            if (packet->connection_id != kProtocolId) packet.reset();
            break;
        case kAnnounce:
            parse_announce(bytes, packet->body);
            break;
        case kScrape:
            parse_scrape(bytes, packet->body);
            break;
        default:
            packet.reset();
    }
    return packet;
}

std::optional<Announcer> peek_announcer(std::string_view bytes) {
    if (bytes.size() < kAnnounceSize || read<std::uint32_t>(bytes, 8) != kAnnounce) return std::nullopt;
    return Announcer{*InfoHash::from_bytes(bytes.substr(16, 20)), *PeerId::from_bytes(bytes.substr(36, 20))};
}

void write_connect(std::uint32_t transaction, std::uint64_t connection_id, std::string& out) {
    out.clear();
    append_big_endian<std::uint32_t>(out, kConnect);
    append_big_endian(out, transaction);
    append_big_endian(out, connection_id);
}

void write_announce(std::uint32_t transaction, const AnnounceAnswer& answer, bool ipv6, std::string& out) {
    out.clear();
    append_big_endian<std::uint32_t>(out, kAnnounce);
    append_big_endian(out, transaction);
    append_big_endian(out, answer.interval);
    append_big_endian(out, answer.counts.incomplete);
    append_big_endian(out, answer.counts.complete);
    ipv6 ? append_compact_peers<&PeerContact::ipv6, &PeerContact::port6>(out, answer.peers,
                                                                         kMaxAnswer - out.size())
         : append_compact_peers<&PeerContact::ipv4, &PeerContact::port4>(out, answer.peers,
                                                                         kMaxAnswer - out.size());
}

void write_scrape(std::uint32_t transaction, const std::vector<SwarmCounts>& entries, std::string& out) {
    out.clear();
    append_big_endian<std::uint32_t>(out, kScrape);
    append_big_endian(out, transaction);
    for (const SwarmCounts& counts : entries) {
        append_big_endian(out, counts.complete);
        append_big_endian(out, counts.downloaded);
        append_big_endian(out, counts.incomplete);
    }
}

void write_error(std::uint32_t transaction, std::string_view reason, std::size_t most, std::string& out) {
    out.clear();
    append_big_endian<std::uint32_t>(out, kError);
    append_big_endian(out, transaction);
    out += reason.substr(0, most - out.size());
}

}  // namespace shoal::tracker::udp
