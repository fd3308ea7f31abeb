#pragma once

#include <optional>
#include <string>

#include "client/policy/choke_grace.hpp"
#include "client/policy/leecher.hpp"
#include "client/policy/pulse.hpp"
#include "client/session/fanout/peer_role.hpp"

namespace shoal::client {

/// A leecher's connection to another shoal host.
class LeecherPeer final : public PeerRole {
  public:
    using PeerRole::PeerRole;

    void add_handshake(libtorrent::entry& handshake) override;
    bool on_peer_handshake(const PeerHandshake& handshake) override;
    void on_disconnect(const libtorrent::error_code& why) override;
    bool on_unchoke() override;
    bool on_interested() override;
    bool on_not_interested() override;
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_bitfield(const libtorrent::bitfield& pieces) override;
    bool on_have_all() override;
    bool on_allowed_fast(libtorrent::piece_index_t piece) override;
    bool on_piece(const libtorrent::peer_request& block, libtorrent::span<const char> bytes) override;
    bool on_request(const libtorrent::peer_request& block) override;
    bool on_cancel(const libtorrent::peer_request& block) override;
    void sent_piece(const libtorrent::peer_request& block) override;
    void sent_have(libtorrent::piece_index_t piece) override;
    void sent_choke() override;
    bool can_disconnect(const libtorrent::error_code& why) override;
    void tick() override;

  private:
    /// @return whether libtorrent is not to see it
    bool shown_everything();
    void heard_have();
    void heard();
    void answered();
    void want(bool now);
    [[nodiscard]] bool silent() const;

    policy::ChokeGrace grace_;
    policy::Pulse pulse_;
    int unanswered_ = 0;   ///< of its requests
    bool wanted_ = false;  ///< it wants what we have
    bool met_ = false;     ///< its extended handshake was one of ours
    std::string skips_;    ///< as our handshake had them
    std::optional<policy::OriginLink> link_;
};

}  // namespace shoal::client
