#include "common/net/tcp_health.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <string_view>

#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal {
namespace {

TcpHealth health_from(const Endpoint& remote, const tcp_info& info, unsigned queued_bytes) {
    return {.remote = remote,
            .mtu = info.tcpi_pmtu,
            .since_data = std::chrono::milliseconds(info.tcpi_last_data_recv),
            .timeouts = info.tcpi_retransmits,
            .next_timeout = std::chrono::milliseconds(info.tcpi_rto / 1000),
            .queued_bytes = queued_bytes};
}

/// Fields that `bytes` does not cover are zero.
template <class Struct>
Struct netlink_struct(std::string_view bytes) {
    Struct value{};
    std::memcpy(&value, bytes.data(), std::min(bytes.size(), sizeof value));
    return value;
}

/// Removes a message or an attribute with its padding, and returns what follows its header.
std::string_view take_netlink_payload(std::string_view& bytes, std::size_t header, std::size_t length) {
    length = std::max(length, header);
    const std::string_view payload = bytes.substr(std::min(header, bytes.size()), length - header);
    bytes.remove_prefix(std::min((length + 3) / 4 * 4, bytes.size()));
    return payload;
}

TcpHealth parse_diag_message(std::string_view bytes) {
    const auto message = netlink_struct<inet_diag_msg>(bytes);
    take_netlink_payload(bytes, sizeof message, sizeof message);
    tcp_info info{};
    while (!bytes.empty()) {
        const auto attribute = netlink_struct<nlattr>(bytes);
        const std::string_view value = take_netlink_payload(bytes, sizeof attribute, attribute.nla_len);
        if (attribute.nla_type == INET_DIAG_INFO) info = netlink_struct<tcp_info>(value);
    }
    const auto& remote = message.id.idiag_dst;
    const IpAddress address = message.idiag_family == AF_INET
                                  ? IpAddress::v4(std::bit_cast<std::array<std::uint8_t, 4>>(remote[0]))
                                  : IpAddress::v6(std::bit_cast<std::array<std::uint8_t, 16>>(remote));
    return health_from({address, ntohs(message.id.idiag_dport)}, info, message.idiag_wqueue);
}

void append_tcp_connections(std::uint8_t family, std::vector<TcpHealth>& connections) {
    struct {
        nlmsghdr header;
        inet_diag_req_v2 body;
    } request{};
    request.header.nlmsg_len = sizeof request;
    request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
    request.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    request.body.sdiag_family = family;
    request.body.sdiag_protocol = IPPROTO_TCP;
    request.body.idiag_ext = 1 << (INET_DIAG_INFO - 1);
    request.body.idiag_states = 1 << TCP_ESTABLISHED;
    const FileDescriptor socket(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    if (::send(socket.get(), &request, sizeof request, 0) < 0) return;
    std::vector<char> buffer(std::size_t{32} << 10);  // the kernel sends no more at a time
    while (true) {
        const ssize_t count = ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (count <= 0) return;
        for (std::string_view bytes(buffer.data(), static_cast<std::size_t>(count)); !bytes.empty();) {
            const auto header = netlink_struct<nlmsghdr>(bytes);
            if (header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return;  // the end, or an error
            connections.push_back(
                parse_diag_message(take_netlink_payload(bytes, sizeof header, header.nlmsg_len)));
        }
    }
}

}  // namespace

bool TcpHealth::loses_large_packets() const {
    constexpr unsigned kMinTimeouts = 4;   // they take at least three seconds
    constexpr unsigned kSmallBytes = 512;  // every link carries these (RFC 791)
    // The timeouts so far add up to more than half of the next one, so such data has arrived during them.
    return timeouts >= kMinTimeouts && queued_bytes > kSmallBytes && since_data < next_timeout / 2;
}

std::optional<TcpHealth> tcp_health(int socket) {
    tcp_info info{};
    socklen_t info_size = sizeof info;
    sockaddr_storage remote{};
    socklen_t remote_size = sizeof remote;
    int queued = 0;
    if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &info_size) != 0 ||
        info.tcpi_state != TCP_ESTABLISHED ||
        ::getpeername(socket, reinterpret_cast<sockaddr*>(&remote), &remote_size) != 0 ||
        ::ioctl(socket, SIOCOUTQ, &queued) != 0)
        return std::nullopt;
    return health_from(to_endpoint(remote), info, static_cast<unsigned>(queued));
}

std::vector<TcpHealth> tcp_connections() {
    std::vector<TcpHealth> connections;
    append_tcp_connections(AF_INET, connections);
    append_tcp_connections(AF_INET6, connections);
    return connections;
}

}  // namespace shoal
