#pragma once

#include <optional>
#include <string>

#include "client/policy/choke_grace.hpp"
#include "client/policy/ration.hpp"
#include "client/session/fanout/peer_role.hpp"

namespace shoal::client {

/// A rationing origin's connection: passes what the peer does to the ration.
class OriginPeer final : public PeerRole {
  public:
    using PeerRole::PeerRole;

    /// A peer whose zone has another seed is not rationed: it needs no offers, and its pieces are of no use
    /// to this origin's zone.
    void set_supplied(bool supplied);

    void add_handshake(libtorrent::entry& handshake) override;
    bool on_peer_handshake(const PeerHandshake& handshake) override;
    void on_disconnect(const libtorrent::error_code& why) override;
    bool on_interested() override;
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_dont_have(libtorrent::piece_index_t piece) override;
    bool on_bitfield(const libtorrent::bitfield& pieces) override;
    bool on_have_all() override;
    bool on_request(const libtorrent::peer_request& request) override;
    void sent_choke() override;
    bool can_disconnect(const libtorrent::error_code& why) override;
    void sent_piece(const libtorrent::peer_request& block) override;
    void tick() override;
    bool on_extended(int length, int message, libtorrent::span<const char> body) override;

  private:
    /// Adds the peer to the ration if necessary. Returns false for a peer that is not rationed.
    bool join();

    std::optional<policy::PeerId> id_;
    policy::ChokeGrace grace_;
    std::string skips_;
    std::uint32_t group_ = 0;
    std::uint8_t dont_have_id_ = 0;
    bool supplied_ = false;
    bool told_ = false;
    bool shoal_ = false;
    bool another_origin_ = false;
};

}  // namespace shoal::client
