#pragma once

#include <functional>
#include <vector>

#include <libtorrent/peer_connection_handle.hpp>

/// Changes what a torrent's peer list records about connection attempts. For the network thread.
namespace shoal::client::internals {

/// Call this from on_disconnect. It erases the failed attempt and the peer's port from the list, so that
/// libtorrent connects again, without a delay, as soon as a tracker or a caller names the peer.
/// @return false if that was done already
bool forget_attempt(const libtorrent::peer_connection_handle& ended);

/// As forget_attempt(), and names the peer again.
bool reconnect(const libtorrent::peer_connection_handle& ended);

/// Makes a new outgoing connection use the plain handshake, if it is the first attempt at this peer.
/// @param always  also if libtorrent would try encryption first
/// @return whether it does
bool begin_with_plain_handshake(const libtorrent::peer_connection_handle& connection, bool always);

/// Call this from on_disconnect of such a connection. It connects again at once, with encryption.
void reconnect_encrypted(const libtorrent::peer_connection_handle& ended);

/// Lifts libtorrent's bans for damaged pieces, and forgets those peers' attempts as forget_attempt() does.
/// @return the peers that can be dialled
std::vector<libtorrent::tcp::endpoint> lift_bans(
    const libtorrent::torrent_handle& torrent,
    const std::function<bool(const libtorrent::tcp::endpoint&)>& stays_banned);

}  // namespace shoal::client::internals
