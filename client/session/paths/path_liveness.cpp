#include "client/session/paths/path_liveness.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "client/session/internals/connection_state.hpp"

namespace shoal::client {

void start_keepalive(const libtorrent::peer_connection_handle& connection) {
    libtorrent::tcp::socket* const socket = internals::tcp_socket(connection);
    if (socket == nullptr) return;
    const auto set = [fd = socket->native_handle()](int level, int name, int value) {
        ::setsockopt(fd, level, name, &value, sizeof value);
    };
    set(IPPROTO_TCP, TCP_KEEPIDLE, 1);
    set(IPPROTO_TCP, TCP_KEEPINTVL, 1);
    set(IPPROTO_TCP, TCP_KEEPCNT, 2);
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
}

bool loses_all_packets(const libtorrent::peer_connection_handle& connection) {
    libtorrent::tcp::socket* const socket = internals::tcp_socket(connection);
    tcp_info info{};
    socklen_t size = sizeof info;
    return socket != nullptr &&
           ::getsockopt(socket->native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
           info.tcpi_retransmits >= 2;
}

}  // namespace shoal::client
