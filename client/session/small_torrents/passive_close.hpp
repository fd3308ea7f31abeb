#pragma once

#include <chrono>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

namespace shoal::client {

/// Inside client/session only: where neither end needs a connection any longer, who accepted it closes it.
/// One for all torrents of a session.
///
/// The end that closes first keeps its port for a minute (TIME_WAIT). At the accepting end that is the port
/// it listens on. At the dialling end it is one of the 28,000 that the kernel has for all connections.
/// libtorrent binds each connection before it dials, and above 14,000 such ports Linux takes 2 ms to find a
/// free one. Thousands of small torrents get there in a minute.
class PassiveClose : public libtorrent::torrent_plugin {
  public:
    /// Until the dialling end closes it after all: other clients may keep a connection that has no use.
    static constexpr std::chrono::seconds kPatience{10};

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
};

}  // namespace shoal::client
