#include "client/session/fanout/streamed_origin.hpp"

#include <algorithm>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <set>
#include <vector>

#include "client/session/fanout/slot_peer.hpp"
#include "client/session/fanout/zone_peer.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/streamed.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

struct StreamedPieces {
    StreamedPieces(std::shared_ptr<policy::FirstCopies::Link> link, const lt::torrent_info& info)
        : copies(std::move(link), static_cast<std::uint32_t>(info.piece_length())),
          from_peers(static_cast<std::size_t>(info.num_pieces())) {}

    policy::FirstCopies copies;
    std::vector<bool> from_peers;
};

class StreamedPeer final : public lt::peer_plugin {
  public:
    StreamedPeer(lt::peer_connection_handle connection, policy::PeerId id,
                 std::shared_ptr<StreamedPieces> pieces)
        : connection_(std::move(connection)), id_(id), pieces_(std::move(pieces)) {}

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        dont_have_id_ = message_id(handshake, "lt_donthave");
        return true;
    }

    // This follows the handshake, so the peer's zone is known.
    bool on_have_none() override {
        update_reservation();
        return false;
    }

    bool on_have(lt::piece_index_t piece) override {
        if (!ZonePeer::is_slow(connection_))
            pieces_->copies.seen(from_libtorrent(piece), policy::TimePoint::clock::now());
        offer_again();
        return false;
    }

    bool on_piece(const lt::peer_request& block, lt::span<const char>) override {
        const policy::PieceIndex piece = from_libtorrent(block.piece);
        if (piece < pieces_->from_peers.size()) pieces_->from_peers[piece] = true;
        return false;
    }

    bool on_request(const lt::peer_request& block) override {
        const policy::PieceIndex piece = from_libtorrent(block.piece);
        if (dont_have_id_ == 0 || pieces_->copies.request(id_, piece, policy::TimePoint::clock::now(),
                                                          ZonePeer::is_remote(connection_)))
            return false;
        SlotPeer::become_origin(connection_);
        // An importer may have been sent another HAVE since the last rejection.
        withdrawn_.insert(piece);
        send(connection_, wire::dont_have(dont_have_id_, piece));
        send(connection_, wire::reject(piece, static_cast<std::uint32_t>(block.start),
                                       static_cast<std::uint32_t>(block.length)));
        return true;
    }

    void sent_piece(const lt::peer_request& block) override {
        pieces_->copies.sent(id_, from_libtorrent(block.piece), policy::TimePoint::clock::now());
    }

    void sent_have(lt::piece_index_t) override { update_reservation(); }

    void tick() override {
        offer_again();
        update_reservation();
    }

  private:
    void update_reservation() const {
        ZonePeer::reserve(connection_, pieces_->copies.keeps_up(policy::TimePoint::clock::now()));
    }

    void offer_again() {
        std::erase_if(withdrawn_, [this](policy::PieceIndex piece) {
            if (pieces_->copies.is_reserved(piece, policy::TimePoint::clock::now())) return false;
            send(connection_, wire::have(piece));
            return true;
        });
    }

    lt::peer_connection_handle connection_;
    policy::PeerId id_;
    std::shared_ptr<StreamedPieces> pieces_;
    std::uint8_t dont_have_id_ = 0;
    std::set<policy::PieceIndex> withdrawn_;
};

class StreamedOrigin final : public lt::torrent_plugin {
  public:
    explicit StreamedOrigin(std::shared_ptr<StreamedPieces> pieces) : pieces_(std::move(pieces)) {}

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        std::erase_if(connections_, [](const auto& one) { return one.native_handle() == nullptr; });
        connections_.push_back(connection);
        return std::make_shared<StreamedPeer>(connection, next_peer_++, pieces_);
    }

    // The pieces of a cached blob pass before this, and ordinary rationing applies to them.
    void on_state(lt::torrent_status::state_t state) override {
        downloads_ = state == lt::torrent_status::downloading;
    }

    void on_piece_pass(lt::piece_index_t index) override {
        const policy::PieceIndex piece = from_libtorrent(index);
        const auto supplies = [index](const lt::peer_connection_handle& peer) {
            return internals::has_piece(peer, static_cast<int>(index)) && !ZonePeer::is_slow(peer);
        };
        if (downloads_ && !pieces_->from_peers.at(piece) && std::ranges::none_of(connections_, supplies))
            pieces_->copies.added(piece, policy::TimePoint::clock::now());
    }

  private:
    std::shared_ptr<StreamedPieces> pieces_;
    std::vector<lt::peer_connection_handle> connections_;
    policy::PeerId next_peer_ = 0;
    bool downloads_ = false;
};

}  // namespace

std::shared_ptr<lt::torrent_plugin> streamed_origin(const lt::torrent_handle& torrent,
                                                    std::shared_ptr<policy::FirstCopies::Link> link) {
    const auto info = torrent.torrent_file();
    if (!info || !is_streamed(*info)) return nullptr;
    return std::make_shared<StreamedOrigin>(std::make_shared<StreamedPieces>(std::move(link), *info));
}

}  // namespace shoal::client
