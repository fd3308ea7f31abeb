#include "client/session/internals/udp_sockets.hpp"

#include <sys/socket.h>

#include <libtorrent/alert_types.hpp>
#include <string>

#include "client/session/wire/endpoint.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/list_directory.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

bool is_udp_at(int fd, const Endpoint& local) {
    int type = 0;
    socklen_t size = sizeof type;
    if (::getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &size) != 0 || type != SOCK_DGRAM) return false;
    return local_endpoint(fd) == local;
}

}  // namespace

std::optional<Endpoint> new_udp_socket(const lt::alert* alert) {
    using Type = lt::socket_type_t;
    const auto* listening = lt::alert_cast<lt::listen_succeeded_alert>(alert);
    if (listening == nullptr) return std::nullopt;
    if (listening->socket_type != Type::utp && listening->socket_type != Type::utp_ssl) return std::nullopt;
    return from_libtorrent(listening->address, listening->port);
}

std::vector<int> udp_sockets_at(const Endpoint& local) {
    std::vector<int> found;
    for (const std::string& name : names_in("/proc/self/fd"))
        if (const int fd = std::stoi(name); is_udp_at(fd, local)) found.push_back(fd);
    return found;
}

}  // namespace shoal::client
