#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>

namespace shoal::client::internals {

/// Makes TLS connections over TCP send and receive several records with one system call. Asio otherwise sends
/// each block of 16 KiB as two records with two calls, and receives 17 KiB at a time. A connection gets the
/// larger buffers, 170 kB in all, only for a direction that is fast. One object serves all torrents.
class TlsBatches : public lt::torrent_plugin {
  public:
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;
};

}  // namespace shoal::client::internals
