#pragma once

#include <libtorrent/peer_connection_handle.hpp>

/// Notices quickly that a path has stopped working. Both methods rely on the peer's kernel alone, so a peer
/// that is slow, or that limits its rate, does not look dead. For the network thread.
namespace shoal::client {

/// Makes the kernel close an idle connection after three seconds without an answer.
void start_keepalive(const libtorrent::peer_connection_handle& connection);

/// Whether a segment has been sent three times without an acknowledgement, which takes at least 0.6 s.
bool loses_all_packets(const libtorrent::peer_connection_handle& connection);

}  // namespace shoal::client
