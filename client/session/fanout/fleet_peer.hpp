#pragma once

#include <memory>
#include <utility>

#include "client/session/fanout/leecher_peer.hpp"
#include "client/session/fanout/origin_peer.hpp"
#include "client/session/fanout/slot_peer.hpp"
#include "client/session/fanout/standard_peer.hpp"
#include "client/session/fanout/streamed_peer.hpp"
#include "client/session/fanout/zone_peer.hpp"
#include "client/session/small_torrents/one_piece_peer.hpp"

namespace shoal::client {

/// The fan-out's one plugin of a connection. It reads the extended handshake, and passes each event to the
/// roles that TorrentPolicy has given it. any_role() has their order.
class FleetPeer final : public libtorrent::peer_plugin {
  public:
    using Block = libtorrent::peer_request;
    using Piece = libtorrent::piece_index_t;

    FleetPeer(libtorrent::peer_connection_handle handle, std::weak_ptr<TorrentPolicy> torrent)
        : connection(std::move(handle)), torrent_(std::move(torrent)) {}
    FleetPeer(const FleetPeer&) = delete;
    FleetPeer& operator=(const FleetPeer&) = delete;
    ~FleetPeer() override;

    /// Returns null if the connection has no roles, or if it or its torrent has ended.
    static FleetPeer* of(const libtorrent::peer_connection_handle& connection);
    [[nodiscard]] bool has_roles();

    [[nodiscard]] libtorrent::string_view type() const override { return kType; }
    bool on_handshake(libtorrent::span<const char> reserved) override;
    bool on_extension_handshake(const libtorrent::bdecode_node& message) override;
    bool can_disconnect(const libtorrent::error_code& why) override;

    bool on_unchoke() override { return hides(&PeerRole::on_unchoke); }
    bool on_interested() override { return hides(&PeerRole::on_interested); }
    bool on_not_interested() override { return hides(&PeerRole::on_not_interested); }
    bool on_have(Piece piece) override { return hides(&PeerRole::on_have, piece); }
    bool on_dont_have(Piece piece) override { return hides(&PeerRole::on_dont_have, piece); }
    bool on_bitfield(const libtorrent::bitfield& all) override { return hides(&PeerRole::on_bitfield, all); }
    bool on_have_all() override { return hides(&PeerRole::on_have_all); }
    bool on_have_none() override { return hides(&PeerRole::on_have_none); }
    bool on_allowed_fast(Piece piece) override { return hides(&PeerRole::on_allowed_fast, piece); }
    bool on_request(const Block& block) override { return hides(&PeerRole::on_request, block); }
    bool on_cancel(const Block& block) override { return hides(&PeerRole::on_cancel, block); }
    bool on_reject(const Block& block) override { return hides(&PeerRole::on_reject, block); }
    bool on_piece(const Block& block, libtorrent::span<const char> bytes) override {
        return hides(&PeerRole::on_piece, block, bytes);
    }
    bool on_extended(int length, int id, libtorrent::span<const char> body) override {
        return hides(&PeerRole::on_extended, length, id, body);
    }

    void add_handshake(libtorrent::entry& handshake) override { notify(&PeerRole::add_handshake, handshake); }
    void on_disconnect(const libtorrent::error_code& why) override { notify(&PeerRole::on_disconnect, why); }
    void sent_choke() override { notify(&PeerRole::sent_choke); }
    void sent_unchoke() override { notify(&PeerRole::sent_unchoke); }
    void sent_have(Piece piece) override { notify(&PeerRole::sent_have, piece); }
    void sent_request(const Block& block) override { notify(&PeerRole::sent_request, block); }
    void sent_piece(const Block& block) override { notify(&PeerRole::sent_piece, block); }
    void sent_payload(int bytes) override { notify(&PeerRole::sent_payload, bytes); }
    void tick() override { notify(&PeerRole::tick); }

    libtorrent::peer_connection_handle connection;
    std::unique_ptr<StreamedPeer> streamed;
    std::unique_ptr<SlotPeer> slot;
    std::unique_ptr<OnePiecePeer> one_piece;
    std::unique_ptr<StandardPeer> standard;
    std::unique_ptr<OriginPeer> origin;
    std::unique_ptr<LeecherPeer> leecher;
    std::unique_ptr<ZonePeer> zone;

  private:
    static constexpr const char* kType = "shoal_fleet";

    /// Calls `visit` with the pointer to each role until it returns true.
    ///
    /// `streamed` is first, because no other role may count the requests that it rejects. `leecher` precedes
    /// `zone`, from which it hides the first HAVE_ALL of a rationing origin.
    bool any_role(const auto& visit) {
        const auto torrent = torrent_.lock();
        const auto in_order = [&](auto&... roles) { return ((roles && visit(roles)) || ...); };
        return torrent && in_order(streamed, slot, one_piece, standard, origin, leecher, zone);
    }
    /// Returns whether a role hides the message from the later roles and from libtorrent.
    bool hides(auto event, const auto&... arguments) {
        return any_role([&](auto& role) { return (*role.*event)(arguments...); });
    }
    void notify(auto event, auto&... arguments) {
        any_role([&](auto& role) {
            (*role.*event)(arguments...);
            return false;
        });
    }

    std::weak_ptr<TorrentPolicy> torrent_;
    bool has_handshake_ = false;
};

}  // namespace shoal::client
