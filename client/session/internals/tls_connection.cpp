#include "client/session/internals/tls_connection.hpp"

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {

SSL* tls_connection(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    if (native == nullptr) return nullptr;
    lt::aux::socket_type& socket = native->get_socket();
    if (auto* const tcp = stream_of<lt_private::ssl_stream<lt::tcp::socket>>(&socket))
        return tcp->m_sock->native_handle();
    if (auto* const utp = stream_of<lt_private::ssl_stream<lt::aux::utp_stream>>(&socket))
        return utp->m_sock->native_handle();
    return nullptr;
}

}  // namespace shoal::client::internals
