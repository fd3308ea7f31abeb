#pragma once

#include <libtorrent/bitfield.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/socket.hpp>

/// Reads and sets the state of a connection for which libtorrent has no public function. All functions
/// belong to the network thread. For a connection that has ended, they do nothing and return 0 or null.
namespace shoal::client::internals {

/// Returns the connection's socket, or null if it uses uTP or a proxy.
libtorrent::tcp::socket* tcp_socket(const libtorrent::peer_connection_handle& connection);

/// Returns how many pieces the peer has announced.
int piece_count(const libtorrent::peer_connection_handle& connection);

/// Returns the pieces that the peer has announced.
libtorrent::bitfield pieces_of(const libtorrent::peer_connection_handle& connection);

/// Returns whether the peer has announced the piece, which may be out of range.
bool has_piece(const libtorrent::peer_connection_handle& connection, int piece);

/// Returns the bytes that wait to be written to the socket.
int unsent_bytes(const libtorrent::peer_connection_handle& connection);

/// Returns how many requests libtorrent wants to have in flight. It recomputes this with each block.
int request_depth(const libtorrent::peer_connection_handle& connection);

/// Sets that number, but not above the maximum.
void set_request_depth(const libtorrent::peer_connection_handle& connection, int blocks);

/// Lowers the maximum of that number, which libtorrent takes from the peer's extended handshake.
void limit_request_depth(const libtorrent::peer_connection_handle& connection, int blocks);

/// Makes the piece picker reserve this many adjacent blocks at a time for the peer. 0 restores its own rule.
void reserve_adjacent_blocks(const libtorrent::peer_connection_handle& connection, int blocks);

}  // namespace shoal::client::internals
