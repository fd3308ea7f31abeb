#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "client/session/fanout/equal_slots.hpp"
#include "client/session/fanout/peer_role.hpp"

namespace shoal::client {

/// One connection's part in EqualSlots. Peers that do not know the message are only watched, for what they
/// bring.
class SlotPeer final : public PeerRole {
  public:
    SlotPeer(FleetPeer& peer, TorrentPolicy& torrent, EqualSlots& slots)
        : PeerRole(peer, torrent), slots_(slots) {}

    /// Whether the peer may ask this host for blocks now.
    [[nodiscard]] bool may_ask() const;
    /// A rationing origin became a plain seed: its leechers need slots now.
    void release();
    /// The connection's ZoneRole is new, or its `hidden` or `imports` has changed.
    void apply_role(std::shared_ptr<const ZoneRole> role);
    /// Sends the messages that wait in the connection's batch of HAVEs.
    void flush();
    void become_origin() { slots_.served().become_origin(); }

    void add_handshake(libtorrent::entry& handshake) override;
    bool on_peer_handshake(const PeerHandshake& handshake) override;
    void on_disconnect(const libtorrent::error_code& why) override;
    bool on_unchoke() override;
    bool on_interested() override { return interested(true); }
    bool on_not_interested() override { return interested(false); }
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_bitfield(const libtorrent::bitfield&) override { return announced_many(); }
    bool on_have_all() override { return announced_many(); }
    bool on_allowed_fast(libtorrent::piece_index_t) override { return equal_; }
    bool on_request(const libtorrent::peer_request& block) override;
    bool on_piece(const libtorrent::peer_request& block, libtorrent::span<const char> bytes) override;
    bool on_reject(const libtorrent::peer_request& block) override;
    void sent_piece(const libtorrent::peer_request&) override { flush(); }
    void sent_request(const libtorrent::peer_request& block) override;
    bool on_extended(int length, int message, libtorrent::span<const char> body) override;

  private:
    /// Watched from its first message on; the extended handshake may come later, or never.
    policy::PeerId id();
    /// @return false: libtorrent is to see it too
    bool interested(bool now);
    bool announced_many();

    EqualSlots& slots_;
    std::optional<policy::PeerId> id_;
    bool equal_ = false;    ///< both ends know the message
    bool rations_ = false;  ///< this host is an origin that rations, and serves whom it likes
    bool imports_ = false;  ///< see ZoneRole
};

}  // namespace shoal::client
