#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

namespace shoal::client {

/// Inside client/session only: which handshake a peer is dialled with first, where encryption is allowed and
/// not required.
///
/// libtorrent prefers the encrypted one for peers that may know it: two modular exponentiations an end and
/// more round trips, after which both ends agree on plain content. For a small torrent that is most of its
/// time.
///
/// Who hangs up on a plain handshake may demand encryption (MSE), and is dialled so at once. libtorrent would
/// wait for twice min_reconnect_time, as for a dead peer.
class PlainHandshake : public libtorrent::torrent_plugin {
  public:
    /// @param always  first; otherwise only where libtorrent would
    explicit PlainHandshake(bool always) : always_(always) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    bool always_;
};

}  // namespace shoal::client
