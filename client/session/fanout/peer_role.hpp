#pragma once

#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <optional>
#include <string_view>

#include "client/policy/types.hpp"

namespace shoal::client {

class FleetPeer;
class TorrentPolicy;

/// What a peer's extended handshake (BEP 10) says about the fan-out.
struct PeerHandshake {
    bool is_shoal = false;
    std::string_view skips;  ///< a bitfield, if it takes only some files; points into the message
    std::optional<policy::OriginId> origin;  ///< if it rations
    std::string_view zone;                   ///< points into the message; may be empty
    policy::HostId zone_host = 0;
    // Its numbers for these messages; 0 if it does not know one.
    std::uint8_t origins_id = 0;
    std::uint8_t slots_id = 0;
    std::uint8_t zone_id = 0;
    std::uint8_t dont_have_id = 0;
};

/// One job of a FleetPeer, which passes libtorrent's events to it for as long as the torrent exists.
class PeerRole : public libtorrent::peer_plugin {
  public:
    PeerRole(FleetPeer& peer, TorrentPolicy& torrent);

    /// Handles the peer's first extended handshake. Returns whether the role applies to that peer.
    virtual bool on_peer_handshake(const PeerHandshake&) { return true; }

  protected:
    FleetPeer& peer_;
    libtorrent::peer_connection_handle& connection_;
    TorrentPolicy& torrent_;
};

}  // namespace shoal::client
