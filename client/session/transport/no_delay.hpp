#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

namespace shoal::client {

/// Inside client/session only: has the kernel send what a peer is told at once (TCP_NODELAY). One for all
/// torrents of a session.
///
/// libtorrent leaves Nagle's algorithm on, and has no setting for it. The end of a message then waits until
/// the peer has acknowledged what went before, which a peer with nothing to say puts off for 40 ms. That is
/// as long as ten pieces take on a fast network, and it would come with the end of a piece and with each
/// HAVE.
///
/// Without Nagle's algorithm each write is a packet, and libtorrent writes the 13 bytes before a block by
/// themselves. So the answers to the requests of one read are gathered, and leave in one write.
class NoDelay : public libtorrent::torrent_plugin {
  public:
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
};

}  // namespace shoal::client
