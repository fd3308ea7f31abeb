#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

namespace shoal::client {

/// Decides how each peer connection uses its socket: when bytes are sent, with which traffic class, and which
/// end closes. One object serves all torrents of a session.
class SocketTuning : public libtorrent::torrent_plugin {
  public:
    /// @param traffic_class  0 leaves the system's
    explicit SocketTuning(int traffic_class = 0) : traffic_class_(traffic_class) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    int traffic_class_;
};

}  // namespace shoal::client
