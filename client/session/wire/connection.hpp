#pragma once

#include <cstdint>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <string>
#include <string_view>

/// What the plugin does to a peer's connection. libtorrent's handle cannot do any of it where it is const,
/// and must not be asked to once its connection has ended.
namespace shoal::client {

/// The number that a peer's extended handshake gives to a message (BEP 10); 0: it does not know the message.
std::uint8_t message_id(const libtorrent::bdecode_node& handshake, std::string_view name);
/// @param message  length prefix included
void send(const libtorrent::peer_connection_handle& to, const std::string& message);
/// Makes the peer's libtorrent ask for blocks, which it does when an UNCHOKE comes. Upon a HAVE alone it
/// waits for its next tick, or does nothing where it is interested already, in a piece that it has asked
/// others for.
void unchoke(const libtorrent::peer_connection_handle& peer);
/// Returns whether blocks that the peer has requested are still being read from the disk.
bool waits_for_reads(const libtorrent::peer_connection_handle& peer);
/// Returns whether this host reads nothing from the peer, because of its disk or a rate limit.
bool waits_to_receive(const libtorrent::peer_connection_handle& peer);

void hang_up(const libtorrent::peer_connection_handle& on, libtorrent::errors::error_code_enum why);
/// Whether the peer has closed the connection, with or without TLS.
bool is_hang_up(const libtorrent::error_code& why);

}  // namespace shoal::client
