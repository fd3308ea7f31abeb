#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/socket.hpp>
#include <map>
#include <memory>

namespace shoal::client {

/// Keeps one connection when two hosts connect to each other at the same time.
///
/// If an address may have several peers, libtorrent recognises a duplicate by the listening port in the
/// extended handshake, and always closes the incoming connection. Both hosts do that, and then have no
/// connection until their reconnect delay has passed. With this plugin, the host with the lower endpoint
/// closes its outgoing connection first, which is the one that the other host closes too.
///
/// One for each torrent.
class CrossedConnections : public libtorrent::torrent_plugin,
                           public std::enable_shared_from_this<CrossedConnections> {
  public:
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    class Incoming;
    class Outgoing;

    void close_unused_connection(const libtorrent::tcp::endpoint& peer);

    std::map<libtorrent::tcp::endpoint, libtorrent::peer_connection_handle> outgoing_;
};

}  // namespace shoal::client
