#include "client/session/paths/path_liveness.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "client/session/internals/connection_state.hpp"
#include "common/net/tcp_health.hpp"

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
    return socket != nullptr && tcp_health(socket->native_handle()).value_or(TcpHealth{}).timeouts >= 2;
}

}  // namespace shoal::client
