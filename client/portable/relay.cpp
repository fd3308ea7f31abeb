#include "client/portable/relay.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "common/net/big_endian.hpp"

namespace shoal::client {
namespace {

/// Leaves out the characters that JSON would have to escape.
std::string json_string(std::string_view text) {
    std::string quoted(1, '"');
    for (const char c : text)
        if (c >= ' ' && c <= '~' && c != '"' && c != '\\') quoted += c;
    return quoted + '"';
}

std::string interfaces_as_json() {
    std::string objects;
    ifaddrs* list = nullptr;
    if (::getifaddrs(&list) != 0) return objects;
    for (const ifaddrs* one = list; one != nullptr; one = one->ifa_next) {
        if (one->ifa_addr == nullptr || (one->ifa_flags & IFF_UP) == 0) continue;
        const int family = one->ifa_addr->sa_family;
        const std::size_t offset =
            family == AF_INET ? offsetof(sockaddr_in, sin_addr) : offsetof(sockaddr_in6, sin6_addr);
        std::array<char, INET6_ADDRSTRLEN> text{};
        if (::inet_ntop(family, reinterpret_cast<const char*>(one->ifa_addr) + offset, text.data(),
                        INET6_ADDRSTRLEN) == nullptr)
            continue;
        if (!objects.empty()) objects += ',';
        objects += R"({"interface":)" + json_string(one->ifa_name) + R"(,"address":)" +
                   json_string(text.data()) + '}';
    }
    ::freeifaddrs(list);
    return objects;
}

/// Its time does not depend on where they differ.
bool starts_with_token(std::string_view request, std::string_view token) {
    if (token.size() != Relay::kTokenBytes) return false;
    int difference = 0;
    for (std::size_t at = 0; at < token.size(); ++at) difference |= request[at] ^ token[at];
    return difference == 0;
}

/// Reads what is available until `bytes` has this size. Returns false if the connection has ended.
bool receive_up_to(const FileDescriptor& socket, std::size_t size, std::string& bytes) {
    std::array<char, 64 << 10> buffer;
    while (bytes.size() < size) {
        const ssize_t count =
            ::recv(socket.get(), buffer.data(), std::min(buffer.size(), size - bytes.size()), 0);
        if (count <= 0) return count < 0 && errno == EAGAIN;
        bytes.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return true;
}

}  // namespace

Relay::Relay(std::function<void(const std::string&)> report) : report_(std::move(report)) {
    poller_.add(listener_.socket.get(), 0, Poller::Trigger::kChange);
}

void Relay::handle(const Frame& frame) {
    Payload& payload = payloads_.back();
    if (frame.kind == Frame::Kind::kListen) {
        const char* const ssh = std::getenv("SSH_CONNECTION");
        report_(R"(@shoal {"type":"relay_ready","port":)" + std::to_string(listener_.port) +
                R"(,"ssh_connection":)" + json_string(ssh == nullptr ? "" : ssh) + R"(,"interfaces":[)" +
                interfaces_as_json() + "]}\n");
    } else if (frame.kind == Frame::Kind::kBegin) {
        payloads_.push_back({frame.bytes, frame.number, {}});
        payloads_.back().bytes.reserve(frame.number);
        reporting_ = true;
    } else if (frame.kind == Frame::Kind::kSource) {
        source_ = start_connection({frame.bytes, static_cast<std::uint16_t>(frame.number)});
        poller_.add(source_.get(), 0, Poller::Trigger::kChange);
        unsent_request_ = payload.token;
        append_big_endian<std::uint64_t>(unsent_request_, payload.bytes.size());
    } else if (frame.kind == Frame::Kind::kData) {
        source_.close();
        // The origin starts at the last report, and the former source may have sent more since.
        const std::size_t have = payload.bytes.size();
        if (frame.number <= have && have - frame.number < frame.bytes.size())
            payload.bytes.append(frame.bytes, have - frame.number, payload.size - have);
    }
}

void Relay::step() {
    constexpr std::size_t kMaxClients = 64;
    poller_.ready();
    fetch();
    for (FileDescriptor socket = accept_connection(listener_); socket.get() >= 0;
         socket = accept_connection(listener_)) {
        poller_.add(socket.get(), 0, Poller::Trigger::kChange);
        clients_.push_back({std::move(socket)});
        // The oldest one without a valid request makes room.
        if (clients_.size() > kMaxClients)
            clients_.erase(std::ranges::find_if(
                clients_, [](const Client& client) { return client.payload == nullptr; }));
    }
    clients_.remove_if([this](Client& client) { return !serve(client); });
    report_progress();
}

void Relay::fetch() {
    if (source_.get() < 0) return;
    if (!unsent_request_.empty()) {
        const ssize_t count =
            ::send(source_.get(), unsent_request_.data(), unsent_request_.size(), MSG_NOSIGNAL);
        if (count > 0) unsent_request_.erase(0, static_cast<std::size_t>(count));
    }
    Payload& payload = payloads_.back();
    if (!receive_up_to(source_, payload.size, payload.bytes) || payload.bytes.size() == payload.size)
        source_.close();
}

bool Relay::read_request(Client& client) {
    constexpr std::size_t kRequestBytes = kTokenBytes + kFrameNumberBytes;
    // It asks for one more byte to notice the end of the connection.
    if (!receive_up_to(client.socket, kRequestBytes + 1, client.request)) return false;
    if (client.request.size() != kRequestBytes) return client.request.size() < kRequestBytes;
    // An unknown token waits, because the request may have overtaken the origin's frame.
    for (const Payload& payload : payloads_)
        if (starts_with_token(client.request, payload.token)) client.payload = &payload;
    client.offset = read_big_endian<std::uint64_t>(std::string_view(client.request).substr(kTokenBytes));
    return true;
}

bool Relay::serve(Client& client) {
    if (client.payload == nullptr && !read_request(client)) return false;
    if (client.payload == nullptr) return true;
    const std::string& bytes = client.payload->bytes;
    while (client.offset < bytes.size()) {
        const ssize_t count = ::send(client.socket.get(), bytes.data() + client.offset,
                                     bytes.size() - client.offset, MSG_NOSIGNAL);
        if (count < 0) return errno == EAGAIN;
        client.offset += static_cast<std::size_t>(count);
    }
    return client.offset < client.payload->size;
}

void Relay::report_progress() {
    const bool complete = received().size() == payloads_.back().size;
    const auto now = std::chrono::steady_clock::now();
    if (!reporting_ || (!complete && now < next_report_)) return;
    reporting_ = !complete;
    next_report_ = now + kReportEvery;
    const bool connected = source_.get() >= 0 && unsent_request_.empty();
    report_(R"(@shoal {"type":"relay_progress","bytes":)" + std::to_string(received().size()) +
            R"(,"connected":)" + (connected ? "true" : "false") + "}\n");
}

}  // namespace shoal::client
