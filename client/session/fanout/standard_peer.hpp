#pragma once

#include "client/policy/choke_grace.hpp"
#include "client/session/fanout/peer_role.hpp"

namespace shoal::client {

/// One connection of a host that downloads to another client, which gets nothing while our own neighbours
/// wait for content. Many clients give little until they are complete: beside ten Transmissions a host
/// spent half of its uplink on them, and took one and a half times as long as among its own
/// (docs/dev/fan-out.md). When ours are complete all of them serve the others.
class StandardPeer final : public PeerRole {
  public:
    StandardPeer(FleetPeer& peer, TorrentPolicy& torrent) : PeerRole(peer, torrent) { grace_.give(); }

    bool on_peer_handshake(const PeerHandshake& handshake) override { return !handshake.is_shoal; }
    bool on_request(const libtorrent::peer_request& block) override;
    void sent_choke() override;
    bool can_disconnect(const libtorrent::error_code& why) override;
    void tick() override;

  private:
    policy::ChokeGrace grace_;
};

}  // namespace shoal::client
