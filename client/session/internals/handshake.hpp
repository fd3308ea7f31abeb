#pragma once

#include <libtorrent/bdecode.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <string>

/// Parts of a connection's handshakes for which libtorrent has no public function. For the network thread.
namespace shoal::client::internals {

/// Returns the peer id that this end sends on the connection. libtorrent chooses a new one for each.
std::string own_peer_id(const libtorrent::peer_connection_handle& connection);

/// Replaces the argument of `on_extension_handshake` with an empty dictionary. libtorrent passes one
/// modifiable object to each plugin in turn and reads it last, so none of them sees what the peer sent.
void erase_extended_handshake(const libtorrent::bdecode_node& handshake);

/// Forgets a peer's claim to speak BEP 52 unless the torrent has a v2 info-hash. libtorrent accepts that
/// claim while a magnet link lacks its metadata, and before 2.0.14 then uses Merkle trees that do not exist.
void ignore_v2_claim(const libtorrent::peer_connection_handle& connection);

}  // namespace shoal::client::internals
