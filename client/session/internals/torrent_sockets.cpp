#include "client/session/internals/torrent_sockets.hpp"

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace lt = libtorrent;

std::map<lt::tcp::endpoint, int> tcp_sockets(const lt::torrent_handle& torrent) {
    std::map<lt::tcp::endpoint, int> sockets;
    const auto native = torrent.native_handle();
    if (native == nullptr) return sockets;
    for (lt_private::peer_connection* const peer : *native) {
        const lt::peer_connection_handle connection(peer->weak_from_this());
        if (lt::tcp::socket* const socket = tcp_socket(connection))
            sockets.emplace(connection.remote(), socket->native_handle());
    }
    return sockets;
}

}  // namespace shoal::client::internals
