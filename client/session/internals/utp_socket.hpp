#pragma once

#include <libtorrent/peer_connection_handle.hpp>

namespace shoal::client::internals {

/// Lowers the receive window that a uTP connection advertises, which libtorrent fixes at 1 MiB. Does nothing
/// for other connections. For the network thread.
void limit_utp_window(const libtorrent::peer_connection_handle& connection, int bytes);

}  // namespace shoal::client::internals
