#include "client/session/internals/utp_socket.hpp"

#include <algorithm>
#include <cstdint>
#include <libtorrent/aux_/utp_stream.hpp>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace lt = libtorrent;

namespace {

using Stream = lt::aux::utp_stream;
using UtpSocket = lt::aux::utp_socket_impl;

/// C++ allows the name of a private member where a template is instantiated explicitly.
template <class Name, typename Name::Member kMember>
struct Reveal {
    friend constexpr typename Name::Member member(Name) { return kMember; }
};
struct SocketOfStream {
    using Member = UtpSocket* Stream::*;
    friend constexpr Member member(SocketOfStream);
};
struct OfferedWindow {
    using Member = std::int32_t UtpSocket::*;
    friend constexpr Member member(OfferedWindow);
};
template struct Reveal<SocketOfStream, &Stream::m_impl>;
template struct Reveal<OfferedWindow, &UtpSocket::m_receive_buffer_capacity>;

/// Null where the connection is not over uTP.
UtpSocket* utp_socket(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    if (native == nullptr) return nullptr;
    lt::aux::socket_type& socket = native->get_socket();
    if (auto* const plain = stream_of<Stream>(&socket)) return plain->*member(SocketOfStream{});
    if (auto* const tls = stream_of<lt_private::ssl_stream<Stream>>(&socket))
        return tls->next_layer().*member(SocketOfStream{});
    return nullptr;
}

}  // namespace

void limit_utp_window(const lt::peer_connection_handle& connection, int bytes) {
    UtpSocket* const socket = utp_socket(connection);
    if (socket == nullptr) return;
    std::int32_t& offered = socket->*member(OfferedWindow{});
    offered = std::min(offered, bytes);
}

}  // namespace shoal::client::internals
