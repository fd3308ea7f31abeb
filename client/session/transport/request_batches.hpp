#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>

namespace shoal::client {

/// Sends the requests that follow a burst of blocks together, on TLS connections over TCP. libtorrent does so
/// for the blocks of one read, but with TLS a read returns only one record. Each block would cost a packet
/// with one request, which the peer would answer with a write of one block. One object serves all torrents.
class RequestBatches : public lt::torrent_plugin {
  public:
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;
};

}  // namespace shoal::client
