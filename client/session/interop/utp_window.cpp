#include "client/session/interop/utp_window.hpp"

#include <algorithm>
#include <boost/variant/get.hpp>
#include <cstdint>
#include <libtorrent/aux_/socket_type.hpp>
#include <libtorrent/aux_/utp_stream.hpp>
#include <libtorrent/peer_connection.hpp>

#include "client/session/wire/client_id.hpp"

namespace shoal::client {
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
    if (auto* const plain = boost::get<Stream>(&socket)) return plain->*member(SocketOfStream{});
    if (auto* const tls = boost::get<lt::ssl_stream<Stream>>(&socket))
        return tls->next_layer().*member(SocketOfStream{});
    return nullptr;
}

class UtpPeer : public lt::peer_plugin {
  public:
    UtpPeer(lt::peer_connection_handle connection, int window)
        : connection_(std::move(connection)), window_(window) {}

    /// Before the peer has sent much: a window that shrinks later would drop what is under way. libtorrent
    /// has read the peer id by then, and lets go of a plugin that says no.
    bool on_handshake(lt::span<const char>) override {
        UtpSocket* const socket = is_client(connection_, "TR") ? utp_socket(connection_) : nullptr;
        if (socket != nullptr) {
            std::int32_t& offered = socket->*member(OfferedWindow{});
            offered = std::min(offered, window_);
        }
        return false;
    }

  private:
    lt::peer_connection_handle connection_;
    std::int32_t window_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> UtpWindow::new_connection(const lt::peer_connection_handle& connection) {
    // A window of nothing would stop the peer for good.
    if (*buffer_ == 0) return nullptr;
    if (connection.type() != lt::connection_type::bittorrent || utp_socket(connection) == nullptr)
        return nullptr;
    return std::make_shared<UtpPeer>(connection, fitting(*buffer_));
}

}  // namespace shoal::client
