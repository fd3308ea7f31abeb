#include "client/session/fanout/standard_peer.hpp"

#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_request.hpp>

#include "client/session/fanout/torrent_policy.hpp"

namespace shoal::client {
namespace lt = libtorrent;

bool StandardPeer::on_request(const lt::peer_request&) {
    // libtorrent's own choker may have unchoked it since. It rejects the request itself once the peer is
    // choked.
    if (!connection_.is_choked() && torrent_.own_neighbours_wait()) connection_.choke_this_peer();
    return false;
}

void StandardPeer::sent_choke() {
    grace_.choked(TorrentPolicy::now());
}

bool StandardPeer::can_disconnect(const lt::error_code& why) {
    return why != lt::errors::too_many_requests_when_choked || !grace_.covers(TorrentPolicy::now());
}

void StandardPeer::tick() {
    if (connection_.is_choked() && connection_.is_peer_interested() && !torrent_.own_neighbours_wait())
        connection_.maybe_unchoke_this_peer();
}

}  // namespace shoal::client
