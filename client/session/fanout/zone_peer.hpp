#pragma once

#include <cstdint>
#include <libtorrent/bitfield.hpp>
#include <memory>
#include <optional>

#include "client/policy/zones/zone_message.hpp"
#include "client/session/fanout/peer_role.hpp"
#include "client/session/fanout/zone_role.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

class TorrentZone;

/// One connection's part in TorrentZone.
///
/// libtorrent would download whatever a peer has. So while a host imports, this role keeps the pieces of a
/// remote peer from libtorrent, and asks the peer to repeat the HAVE of each piece that is to be imported.
class ZonePeer final : public PeerRole {
  public:
    /// @param takes_part  false: the peer is to see a host without a zone
    ZonePeer(FleetPeer& peer, TorrentPolicy& torrent, TorrentZone& zone, bool takes_part);

    /// Whether the peer is slow or silent; see policy::SupplierRates.
    [[nodiscard]] bool is_slow() const;
    /// While a connection is suspended, no new import uses it.
    void suspend(bool suspended);
    /// Asks a remote peer not to import from this host, which needs its link for its local peers.
    void reserve(bool reserved);
    void end_handshake_without_zone();
    void leave();

    [[nodiscard]] const libtorrent::peer_connection_handle& connection() const { return connection_; }
    [[nodiscard]] bool is_remote() const { return side_ == Side::kRemote; }
    [[nodiscard]] bool is_hidden_seed() const { return role_->hidden && has_all_; }
    [[nodiscard]] bool has(policy::PieceIndex piece) const;
    /// The same, but a rationing origin has all pieces.
    [[nodiscard]] bool holds(policy::PieceIndex piece) const { return is_origin_ || has(piece); }
    /// See policy::SupplierRates::HasBacklog.
    [[nodiscard]] bool has_backlog() const;
    [[nodiscard]] IpAddress address() const;
    void send(const policy::ZoneMessage& message);
    /// Follows the host's policy::ZoneMode.
    void apply_mode();
    void set_leader(bool leads) { role_->leads = leads; }

    void add_handshake(libtorrent::entry& handshake) override;
    bool on_peer_handshake(const PeerHandshake& handshake) override;
    void on_disconnect(const libtorrent::error_code&) override { leave(); }
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_dont_have(libtorrent::piece_index_t piece) override;
    bool on_bitfield(const libtorrent::bitfield& pieces) override;
    bool on_have_all() override;
    bool on_have_none() override;
    bool on_request(const libtorrent::peer_request& block) override;
    bool on_piece(const libtorrent::peer_request& block, libtorrent::span<const char> bytes) override;
    bool on_reject(const libtorrent::peer_request& block) override;
    void sent_request(const libtorrent::peer_request& block) override;
    void sent_piece(const libtorrent::peer_request& block) override;
    bool on_extended(int length, int message, libtorrent::span<const char> body) override;
    bool can_disconnect(const libtorrent::error_code& why) override;

  private:
    enum class Side { kConnecting, kUnknown, kLocal, kRemote };

    /// Whether the peer has named its zone and is still connected.
    [[nodiscard]] bool is_member() const { return side_ == Side::kLocal || side_ == Side::kRemote; }
    void publish_role();
    void record(policy::PieceIndex piece, bool has);
    /// @return whether libtorrent is not to see the message
    bool announced_many();
    void update_usable() const;
    void answer_remote(const policy::ZoneMessage& message);

    TorrentZone& zone_;
    policy::PeerId id_;
    bool takes_part_;
    Side side_ = Side::kConnecting;
    std::uint8_t message_id_ = 0;
    std::shared_ptr<ZoneRole> role_ = std::make_shared<ZoneRole>();
    policy::ZoneMode sent_mode_ = policy::ZoneMode::kOpen;
    libtorrent::bitfield pieces_;  ///< of a remote peer; it may be shorter than the torrent
    bool has_all_ = false;
    bool is_origin_ = false;
    bool rations_ = false;  ///< the peer is an origin whose HAVEs are offers
    std::optional<policy::PieceIndex> announcing_;
    bool suspended_ = false;
    bool reserved_by_peer_ = false;
    bool reserved_here_ = false;
};

}  // namespace shoal::client
