#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

#include "client/session/paths/host_cards.hpp"

/// Moves connections to the fastest network that two hosts share.
///
/// A host with several cards lists them in its extended handshake (BEP 10), under "shoal_cards". If the host
/// that dialled sees a faster path, it probes that path while the connection works as usual. It then closes
/// the connection and dials the faster address, and does so at once for later connections to that peer. The
/// handshake there has "shoal_moved", and must list the address by which the peer was known. If the path
/// fails, the known address is dialled again, and the path is probed again later. Either way,
/// "shoal_replaces" tells the peer which connection to close first.
namespace shoal::client {

/// For the main session.
std::shared_ptr<libtorrent::plugin> fast_paths(const SessionProfile& profile,
                                               std::shared_ptr<const HostCards> cards);

/// Whether the connection may be replaced in a moment, so that its address should not be used for others.
bool may_move_soon(const libtorrent::peer_connection_handle& connection);

}  // namespace shoal::client
