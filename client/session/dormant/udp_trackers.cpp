#include "client/session/dormant/udp_trackers.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <utility>

#include "client/metainfo/resolve.hpp"
#include "common/base/error.hpp"
#include "common/net/big_endian.hpp"
#include "common/net/socket_address.hpp"
#include "common/net/url.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kProtocol = 0x41727101980;
constexpr auto kConnectionLasts = 60s;
constexpr auto kRepeatAfter = 5s;
constexpr auto kRequestTimeout = 30s;
enum Action : std::uint32_t { kConnect = 0, kAnnounce = 1, kError = 3 };

int count_at(std::string_view packet, std::size_t at) {
    return static_cast<int>(read_big_endian<std::uint32_t>(packet.substr(at)) & 0x7fffffff);
}

std::uint32_t number_of(AnnounceEvent event) {
    return event == AnnounceEvent::kStarted ? 2 : event == AnnounceEvent::kStopped ? 3 : 0;
}

}  // namespace

std::optional<UdpTrackerPacket> parse_udp_tracker_packet(std::string_view packet) {
    constexpr std::size_t kHead = 8;
    constexpr std::size_t kCounts = 20;
    if (packet.size() < kHead) return std::nullopt;
    const auto action = read_big_endian<std::uint32_t>(packet);
    UdpTrackerPacket said;
    said.transaction = read_big_endian<std::uint32_t>(packet.substr(4));
    if (action == kConnect && packet.size() >= 2 * kHead) {
        said.connection = read_big_endian<std::uint64_t>(packet.substr(kHead));
    } else if (action == kError) {
        said.answer.why = packet.size() > kHead ? packet.substr(kHead) : "the tracker rejected the request";
    } else if (action == kAnnounce && packet.size() >= kCounts) {
        said.answer.interval = count_at(packet, 8);
        said.answer.leechers = count_at(packet, 12);
        said.answer.seeds = count_at(packet, 16);
    } else {
        return std::nullopt;
    }
    return said;
}

UdpTrackers::Id UdpTrackers::announce(const std::string& url, const Announcing& self,
                                      const SeedAnnounce& announce, Clock::time_point now) {
    const UrlText parts = split_url(url).value();
    std::string body(announce.info_hash.data(), announce.info_hash.size());
    body += self.peer_id;
    append_big_endian<std::uint64_t>(body, announce.downloaded);
    append_big_endian<std::uint64_t>(body, 0);  // left
    append_big_endian<std::uint64_t>(body, announce.uploaded);
    append_big_endian<std::uint32_t>(body, number_of(announce.event));
    append_big_endian<std::uint32_t>(body, 0);  // the address that it comes from
    append_big_endian<std::uint32_t>(body, self.key);
    append_big_endian<std::uint32_t>(body, 0);  // peers
    append_big_endian<std::uint16_t>(body, self.port);
    constexpr std::size_t kLongestPart = 255;
    for (std::size_t at = 0; at < parts.target.size(); at += kLongestPart) {
        const std::string_view part = parts.target.substr(at, kLongestPart);
        body += '\x02';
        append_big_endian<std::uint8_t>(body, static_cast<std::uint8_t>(part.size()));
        body += part;
    }
    Id id = 0;
    while (id == 0 || requests_.contains(id)) id = static_cast<Id>(random_());
    requests_[id] = {std::string(parts.authority), std::move(body), now, {}};
    return id;
}

std::vector<UdpTrackers::Answer> UdpTrackers::step(Clock::time_point now) {
    std::vector<Answer> answers;
    receive(now, answers);
    std::vector<std::string> failed;
    for (auto& [id, request] : requests_) {
        Tracker& tracker = trackers_[request.host];
        try {
            if (now - request.begun > kRequestTimeout)
                throw Error(ExitCode::kNoPeer, request.host, "the tracker does not answer", "");
            if (!connect(request.host, tracker, now) || now - request.sent < kRepeatAfter) continue;
            request.sent = now;
            std::string packet;
            append_big_endian<std::uint64_t>(packet, tracker.connection);
            append_big_endian<std::uint32_t>(packet, kAnnounce);
            append_big_endian<std::uint32_t>(packet, id);
            send(*tracker.address, packet + request.body);
        } catch (const Error& failure) {
            TrackerAnswer answer;
            answer.why = failure.what();
            answers.push_back({id, std::move(answer)});
            failed.push_back(request.host);  // it may have moved
        }
    }
    for (const Answer& answer : answers) requests_.erase(answer.id);
    for (const std::string& host : failed) trackers_.erase(host);
    return answers;
}

bool UdpTrackers::connect(const std::string& host, Tracker& tracker, Clock::time_point now) {
    if (!tracker.address) {
        if (!tracker.lookup.valid())
            tracker.lookup = std::async(std::launch::async, [host] { return resolve(host); });
        if (tracker.lookup.wait_for(0s) != std::future_status::ready) return false;
        tracker.address = tracker.lookup.get().front();
    }
    if (now < tracker.connected_until) return true;
    if (tracker.connecting != 0 && now - tracker.asked < kRepeatAfter) return false;
    tracker.asked = now;
    tracker.connecting = static_cast<Id>(random_()) | 1;
    std::string packet;
    append_big_endian<std::uint64_t>(packet, kProtocol);
    append_big_endian<std::uint32_t>(packet, kConnect);
    append_big_endian<std::uint32_t>(packet, tracker.connecting);
    send(*tracker.address, packet);
    return false;
}

void UdpTrackers::send(const Endpoint& to, const std::string& packet) {
    FileDescriptor& socket = sockets_[to.address.is_v6()];
    const SocketAddress address(to);
    if (socket.get() < 0)
        socket =
            FileDescriptor(::socket(address.get()->sa_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    // What is lost is sent again.
    ::sendto(socket.get(), packet.data(), packet.size(), 0, address.get(), address.size());
}

void UdpTrackers::receive(Clock::time_point now, std::vector<Answer>& answers) {
    std::array<char, 1500> bytes{};
    for (const auto& [is_v6, socket] : sockets_) {
        while (true) {
            sockaddr_storage from{};
            socklen_t size = sizeof from;
            const ssize_t got = ::recvfrom(socket.get(), bytes.data(), bytes.size(), 0,
                                           reinterpret_cast<sockaddr*>(&from), &size);
            if (got < 0) break;
            take({bytes.data(), static_cast<std::size_t>(got)}, to_endpoint(from), now, answers);
        }
    }
}

void UdpTrackers::take(std::string_view packet, const Endpoint& from, Clock::time_point now,
                       std::vector<Answer>& answers) {
    std::optional<UdpTrackerPacket> said = parse_udp_tracker_packet(packet);
    if (!said) return;
    if (said->connection) {
        for (auto& [host, tracker] : trackers_) {
            if (tracker.connecting != said->transaction || tracker.address != from) continue;
            tracker.connection = *said->connection;
            tracker.connected_until = now + kConnectionLasts;
            tracker.connecting = 0;
            return;
        }
        return;
    }
    const auto request = requests_.find(said->transaction);
    if (request == requests_.end() || trackers_[request->second.host].address != from) return;
    requests_.erase(request);
    answers.push_back({said->transaction, std::move(said->answer)});
}

}  // namespace shoal::client
