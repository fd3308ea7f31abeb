#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

namespace shoal::client {

/// Sets the traffic class of outgoing TCP connections once they are established.
///
/// libtorrent 2.0.11 and 2.1.0 apply `peer_dscp` before they open the socket, which has no effect.
class OutgoingTrafficClass : public libtorrent::torrent_plugin {
  public:
    explicit OutgoingTrafficClass(int traffic_class) : traffic_class_(traffic_class) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    int traffic_class_;
};

}  // namespace shoal::client
