#include "client/session/fanout/streamed_peer.hpp"

#include <libtorrent/peer_request.hpp>

#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

bool StreamedPeer::supplies(lt::piece_index_t piece) const {
    return internals::has_piece(connection_, static_cast<int>(piece)) && !is_slow();
}

bool StreamedPeer::on_peer_handshake(const PeerHandshake& handshake) {
    dont_have_id_ = handshake.dont_have_id;
    return true;
}

bool StreamedPeer::on_have_none() {
    // This follows the handshake, so the peer's zone is known.
    update_reservation();
    return false;
}

bool StreamedPeer::on_have(lt::piece_index_t piece) {
    if (!is_slow()) pieces_.copies.seen(from_libtorrent(piece), TorrentPolicy::now());
    offer_again();
    return false;
}

bool StreamedPeer::on_piece(const lt::peer_request& block, lt::span<const char>) {
    const policy::PieceIndex piece = from_libtorrent(block.piece);
    if (piece < pieces_.from_peers.size()) pieces_.from_peers[piece] = true;
    return false;
}

bool StreamedPeer::on_request(const lt::peer_request& block) {
    const policy::PieceIndex piece = from_libtorrent(block.piece);
    const bool remote = peer_.zone && peer_.zone->is_remote();
    if (dont_have_id_ == 0 || pieces_.copies.request(id_, piece, TorrentPolicy::now(), remote)) return false;
    if (peer_.slot) peer_.slot->become_origin();
    // An importer may have been sent another HAVE since the last rejection.
    withdrawn_.insert(piece);
    send(connection_, wire::dont_have(dont_have_id_, piece));
    send(connection_, wire::reject(piece, static_cast<std::uint32_t>(block.start),
                                   static_cast<std::uint32_t>(block.length)));
    return true;
}

void StreamedPeer::sent_piece(const lt::peer_request& block) {
    pieces_.copies.sent(id_, from_libtorrent(block.piece), TorrentPolicy::now());
}

void StreamedPeer::tick() {
    offer_again();
    update_reservation();
}

bool StreamedPeer::is_slow() const {
    return peer_.zone && peer_.zone->is_slow();
}

void StreamedPeer::update_reservation() const {
    if (peer_.zone) peer_.zone->reserve(pieces_.copies.keeps_up(TorrentPolicy::now()));
}

void StreamedPeer::offer_again() {
    std::erase_if(withdrawn_, [this](policy::PieceIndex piece) {
        if (pieces_.copies.is_reserved(piece, TorrentPolicy::now())) return false;
        send(connection_, wire::have(piece));
        return true;
    });
}

}  // namespace shoal::client
