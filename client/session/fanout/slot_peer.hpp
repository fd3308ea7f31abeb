#pragma once

#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <optional>

#include "client/session/fanout/equal_slots.hpp"

namespace shoal::client {

class TorrentPolicy;

/// One connection's part in EqualSlots. Its functions are the events that libtorrent tells a plugin. Peers
/// that do not know the message are only watched, for what they bring.
class SlotPeer : public libtorrent::peer_plugin {
  public:
    SlotPeer(libtorrent::peer_connection_handle connection, std::weak_ptr<TorrentPolicy> torrent)
        : connection_(std::move(connection)), torrent_(std::move(torrent)) {}

    /// Whether the peer may ask this host for blocks now.
    static bool may_ask(const libtorrent::peer_connection_handle& connection);
    /// A rationing origin became a plain seed: its leechers need slots now.
    static void release(const libtorrent::peer_connection_handle& connection);
    /// The connection's ZoneRole is new, or its `hidden` or `imports` has changed.
    static void apply_role(const libtorrent::peer_connection_handle& connection,
                           std::shared_ptr<const ZoneRole> role);
    /// Sends the messages that wait in the connection's batch of HAVEs.
    static void flush(const libtorrent::peer_connection_handle& connection);
    /// Calls ServedPeers::become_origin() for the connection's torrent.
    static void become_origin(const libtorrent::peer_connection_handle& connection);

    libtorrent::string_view type() const override { return kType; }
    void add_handshake(libtorrent::entry& handshake) override;
    bool on_extension_handshake(const libtorrent::bdecode_node& handshake) override;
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
    void sent_piece(const libtorrent::peer_request& block) override;
    void sent_request(const libtorrent::peer_request& block) override;
    bool on_extended(int length, int message, libtorrent::span<const char> body) override;

  private:
    static constexpr const char* kType = "shoal_slots";
    static SlotPeer* of(const libtorrent::peer_connection_handle& connection);
    [[nodiscard]] EqualSlots* slots() const;
    /// Watched from its first message on; the extended handshake may come later, or never.
    policy::PeerId id(EqualSlots& slots);
    /// @return false: libtorrent is to see it too
    bool interested(bool now);
    bool announced_many();

    libtorrent::peer_connection_handle connection_;
    std::weak_ptr<TorrentPolicy> torrent_;
    std::optional<policy::PeerId> id_;
    bool equal_ = false;    ///< both ends know the message
    bool rations_ = false;  ///< this host is an origin that rations, and serves whom it likes
    bool imports_ = false;  ///< see ZoneRole
};

}  // namespace shoal::client
