#include "common/net/socket_user.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <sys/socket.h>

#include <array>
#include <bit>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sstream>

#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

/// Reads an address of /proc/net/tcp or tcp6, such as "0100007F:2383": 32-bit words in host order.
Endpoint table_endpoint(std::string_view text) {
    constexpr std::size_t kWordDigits = 8;
    const std::string_view digits = take_until(text, ':');
    std::array<std::uint32_t, 4> words{};
    for (std::size_t i = 0; i < words.size() && i * kWordDigits < digits.size(); ++i)
        words[i] = parse_number<std::uint32_t>(digits.substr(i * kWordDigits, kWordDigits), 16).value_or(0);
    return {digits.size() == kWordDigits ? IpAddress::v4(std::bit_cast<std::array<std::uint8_t, 4>>(words[0]))
                                         : IpAddress::v6(std::bit_cast<std::array<std::uint8_t, 16>>(words)),
            parse_number<std::uint16_t>(text, 16).value_or(0)};
}

/// tcp_socket_owner() without sock_diag, which gVisor, qemu-user and some kernels lack. It is much slower.
std::optional<uid_t> owner_in_tcp_tables(const Endpoint& local, const Endpoint& remote) {
    enum Column { kLocal = 1, kRemote = 2, kUser = 7, kInode = 9 };
    std::optional<uid_t> owner;
    for (const char* path : {"/proc/thread-self/net/tcp", "/proc/thread-self/net/tcp6"}) {
        std::ifstream table(path);
        for (std::string line; std::getline(table, line);) {
            std::istringstream words(line);
            const std::vector<std::string> row{std::istream_iterator<std::string>(words), {}};
            if (row.size() <= kInode || row[kInode] == "0") continue;
            const Endpoint own = table_endpoint(row[kLocal]);
            const Endpoint peer = table_endpoint(row[kRemote]);
            const bool listens = remote.port == 0 && peer.port == 0 && own.port == local.port &&
                                 (own.address == local.address || own.address.is_unspecified());
            if (!listens && (own != local || peer != remote)) continue;
            const auto user = parse_number<uid_t>(row[kUser]);
            if (owner && owner != user) return std::nullopt;
            owner = user;
        }
    }
    return owner;
}

/// The user of the TCP socket with these addresses, or, if `remote` has port 0, of the one that listens. A
/// socket that is closed or not yet accepted has no inode, and the kernel reports root as its user.
std::optional<uid_t> tcp_socket_owner(const Endpoint& local, const Endpoint& remote) {
    struct {
        nlmsghdr header;
        inet_diag_req_v2 query;
    } request{};
    request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
    request.query.sdiag_family = local.address.is_v6() ? AF_INET6 : AF_INET;
    request.query.sdiag_protocol = IPPROTO_TCP;
    inet_diag_sockid& id = request.query.id;
    id.idiag_sport = htons(local.port);
    id.idiag_dport = htons(remote.port);
    std::memcpy(&id.idiag_src, local.address.bytes().data(), local.address.bytes().size());
    std::memcpy(&id.idiag_dst, remote.address.bytes().data(), remote.address.bytes().size());
    id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;

    struct {
        nlmsghdr header;
        inet_diag_msg socket;
    } answer{};
    sockaddr_nl sender{};
    socklen_t size = sizeof sender;
    const FileDescriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    if (::send(kernel.get(), &request, sizeof request, 0) < 0 ||
        ::recvfrom(kernel.get(), &answer, sizeof answer, MSG_DONTWAIT, reinterpret_cast<sockaddr*>(&sender),
                   &size) < 0 ||
        sender.nl_pid != 0 || answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
        return owner_in_tcp_tables(local, remote);
    // Without such a connection, the kernel answers with whatever listens on the port.
    if (answer.socket.idiag_inode == 0 || answer.socket.id.idiag_dport != id.idiag_dport) return std::nullopt;
    return answer.socket.idiag_uid;
}

/// Nothing unless it is a TCP socket that is still connected.
std::optional<Endpoint> tcp_peer_of(int socket) {
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    if (::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) != 0 || peer.ss_family == AF_UNIX)
        return std::nullopt;
    return to_endpoint(peer);
}

std::optional<uid_t> tcp_peer_owner(int socket) {
    const auto peer = tcp_peer_of(socket);
    const auto own = local_endpoint(socket);
    if (!peer || !own) return std::nullopt;
    const auto owner = tcp_socket_owner(*peer, *own);
    // After a reset, the addresses may belong to another user's connection.
    return tcp_peer_of(socket) ? owner : std::nullopt;
}

std::optional<ucred> unix_peer_of(int socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 ||
        peer.uid == static_cast<uid_t>(-1))
        return std::nullopt;
    return peer;
}

}  // namespace

std::optional<LocalUser> client_user(int socket) {
    const auto peer = unix_peer_of(socket);
    if (!peer) {
        const auto owner = tcp_peer_owner(socket);
        return owner ? std::optional(account_of(*owner)) : std::nullopt;
    }
    // The first call only returns the size. SO_PEERGROUPS needs Linux 4.13.
    socklen_t size = 0;
    ::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, nullptr, &size);
    LocalUser user{peer->uid, std::vector<gid_t>(size / sizeof(gid_t))};
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, user.groups.data(), &size) != 0)
        user = account_of(peer->uid);
    user.groups.push_back(peer->gid);
    return user;
}

std::optional<uid_t> server_user(int socket) {
    if (const auto peer = unix_peer_of(socket)) return peer->uid;
    const auto server = tcp_peer_of(socket);
    if (!server) return std::nullopt;
    // In this order, because a connection that is still not accepted afterwards has kept its listener.
    const auto listener = tcp_socket_owner(*server, {});
    const auto accepted = tcp_peer_owner(socket);
    return accepted ? accepted : listener;
}

}  // namespace shoal
