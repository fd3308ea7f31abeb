#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

/// Inside client/session only: makes Transmission 3.00 hear the first thing that a host says to it, and ask
/// sooner.
///
/// What comes in one read with the end of the handshake, Transmission looks at only when more comes. A
/// host that has everything says so (HAVE_ALL of BEP 6, UNCHOKE) right behind its handshake and then waits to
/// be asked, for ever: Transmission, where it dialled over uTP (BEP 29), as it does first, had not seen that
/// there is anything. So it gets a few keep-alives (BEP 3).
///
/// Twice a second Transmission looks whether there is something to send, and sends what it had there the time
/// before. So its requests leave once a second, six times as many each time, and a fast link idles for
/// seconds. They leave at once where something waits already. So it is asked for metadata that does not exist
/// (BEP 9): it says no to one question each time it looks, and its requests leave twice a second. See
/// docs/interop.md.
namespace shoal::client {

class TransmissionNudge : public libtorrent::torrent_plugin {
  public:
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
};

}  // namespace shoal::client
