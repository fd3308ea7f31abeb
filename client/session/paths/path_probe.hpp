#pragma once

#include <functional>
#include <libtorrent/io_context.hpp>

#include "common/net/ip_address.hpp"

namespace shoal::client {

/// Checks within a second whether a peer's port can be reached with packets of full size. It sends a long
/// BitTorrent handshake for a torrent that nobody has, to which the peer answers by closing the connection.
/// @param done  runs on the context's thread
void probe_path(libtorrent::io_context& context, const Endpoint& peer, std::function<void(bool works)> done);

}  // namespace shoal::client
