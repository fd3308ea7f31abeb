#pragma once

#include <libtorrent/fwd.hpp>
#include <libtorrent/socket.hpp>
#include <map>

namespace shoal::client::internals {

/// Returns the descriptors of a torrent's TCP connections by their remote ends. For the network thread.
std::map<libtorrent::tcp::endpoint, int> tcp_sockets(const libtorrent::torrent_handle& torrent);

}  // namespace shoal::client::internals
