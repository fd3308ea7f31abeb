#pragma once

#include <cstdint>
#include <libtorrent/bitfield.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <optional>
#include <string_view>

#include "client/policy/zones/zone_message.hpp"
#include "client/session/fanout/zone_role.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

class TorrentZone;

/// One connection's part in TorrentZone. It must follow the other plugins of the policy.
///
/// libtorrent would download whatever a peer has. So while a host imports, this plugin keeps the pieces of a
/// remote peer from libtorrent, and asks the peer to repeat the HAVE of each piece that is to be imported.
class ZonePeer : public libtorrent::peer_plugin {
  public:
    using Connection = libtorrent::peer_connection_handle;

    /// @param takes_part  false: the peer is to see a host without a zone
    ZonePeer(Connection connection, const std::shared_ptr<TorrentZone>& zone, bool takes_part);
    ZonePeer(const ZonePeer&) = delete;
    ZonePeer& operator=(const ZonePeer&) = delete;
    ~ZonePeer() override;

    /// Returns the zone that an extended handshake names, or nothing. It points into the message.
    static std::string_view zone_in(const libtorrent::bdecode_node& handshake);
    static bool is_remote(const Connection& connection);
    /// Whether the peer is slow or silent; see policy::SupplierRates.
    static bool is_slow(const Connection& connection);
    /// While a connection is suspended, no new import uses it.
    static void suspend(const Connection& connection, bool suspended);
    /// Asks a remote peer not to import from this host, which needs its link for its local peers.
    static void reserve(const Connection& connection, bool reserved);

    [[nodiscard]] const Connection& connection() const { return connection_; }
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

    libtorrent::string_view type() const override { return kType; }
    void add_handshake(libtorrent::entry& handshake) override;
    bool on_handshake(libtorrent::span<const char> reserved) override;
    bool on_extension_handshake(const libtorrent::bdecode_node& handshake) override;
    void on_disconnect(const libtorrent::error_code& why) override;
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
    static constexpr const char* kType = "shoal_zone";

    /// Null unless the peer has named its zone and is still connected.
    [[nodiscard]] std::shared_ptr<TorrentZone> zone() const;
    void end_handshake_without_zone();
    void leave();
    void record(policy::PieceIndex piece, bool has);
    /// @return whether libtorrent is not to see the message
    bool announced_many();
    void update_usable(TorrentZone& zone) const;
    void answer_remote(TorrentZone& zone, const policy::ZoneMessage& message);

    Connection connection_;
    std::weak_ptr<TorrentZone> zone_;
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
