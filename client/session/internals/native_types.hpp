#pragma once

// libtorrent 2.1 has moved its internal classes to aux_/ and lt::aux, and holds a socket in a std::variant.

#include <libtorrent/aux_/session_settings.hpp>
#include <libtorrent/aux_/socket_type.hpp>
#include <libtorrent/version.hpp>

#if LIBTORRENT_VERSION_NUM >= 20100
#include <libtorrent/aux_/http_tracker_connection.hpp>
#include <libtorrent/aux_/peer_connection.hpp>
#include <libtorrent/aux_/peer_list.hpp>
#include <libtorrent/aux_/torrent.hpp>
#include <libtorrent/aux_/torrent_peer.hpp>
#include <libtorrent/aux_/udp_tracker_connection.hpp>
#include <variant>
#else
#include <boost/variant/get.hpp>
#include <libtorrent/http_tracker_connection.hpp>
#include <libtorrent/peer_connection.hpp>
#include <libtorrent/peer_list.hpp>
#include <libtorrent/torrent.hpp>
#include <libtorrent/torrent_peer.hpp>
#include <libtorrent/udp_tracker_connection.hpp>
#endif

namespace shoal::client::internals {

#if LIBTORRENT_VERSION_NUM >= 20100
namespace lt_private = libtorrent::aux;
#else
namespace lt_private = libtorrent;
#endif

/// Returns null if the socket is of another kind.
template <typename Stream>
Stream* stream_of(libtorrent::aux::socket_type* socket) {
#if LIBTORRENT_VERSION_NUM >= 20100
    return std::get_if<Stream>(&socket->var());
#else
    return boost::get<Stream>(socket);
#endif
}

}  // namespace shoal::client::internals
