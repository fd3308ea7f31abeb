#include "client/session/fanout/origin_peer.hpp"

#include <libtorrent/bitfield.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_request.hpp>
#include <vector>

#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

using Kind = policy::Ration::Kind;
using policy::PieceIndex;

void OriginPeer::add_handshake(lt::entry& handshake) {
    lt::entry& ours = handshake[lt::string_view(wire::kHandshakeKey.data(), wire::kHandshakeKey.size())];
    ours = lt::entry(lt::entry::dictionary_type{});
    told_ = !torrent_.ration()->released();
    if (!told_) return;
    ours[std::string(wire::kRationKey)] = static_cast<std::int64_t>(torrent_.self());
    handshake["m"][std::string(wire::kOriginsMessage)] = std::int64_t{wire::kOriginsId};
}

bool OriginPeer::on_peer_handshake(const PeerHandshake& handshake) {
    shoal_ = handshake.is_shoal;
    skips_ = shoal_ ? handshake.skips.substr(0, wire::kMaxSkipsBytes) : "";
    if (shoal_) grace_.give();
    // It holds everything and hides it, as we do: nothing to ration between us. Leechers tell us about it.
    another_origin_ = handshake.origin.has_value();
    if (another_origin_ || id_) return true;
    dont_have_id_ = handshake.dont_have_id;
    group_ = torrent_.group_of(handshake.zone);
    id_ = torrent_.add_peer(connection_, shoal_ ? Kind::kShoal : Kind::kStandard, told_, dont_have_id_,
                            group_, skips_);
    return true;
}

void OriginPeer::set_supplied(bool supplied) {
    if (!shoal_ || another_origin_ || std::exchange(supplied_, supplied) == supplied) return;
    if (supplied) {
        if (id_) torrent_.remove_peer(*std::exchange(id_, std::nullopt));
        return;
    }
    id_ = torrent_.add_peer(connection_, Kind::kShoal, told_, dont_have_id_, group_, skips_);
    on_bitfield(internals::pieces_of(connection_));
}

bool OriginPeer::join() {
    if (another_origin_ || supplied_) return false;
    // A peer without the extension protocol, or one that speaks before its extended handshake: not one of
    // ours.
    if (!id_) id_ = torrent_.add_peer(connection_, Kind::kStandard, false, 0, 0);
    return true;
}

void OriginPeer::on_disconnect(const lt::error_code&) {
    if (id_) torrent_.remove_peer(*id_);
    id_.reset();
    another_origin_ = true;
}

bool OriginPeer::on_interested() {
    join();
    return false;
}

bool OriginPeer::on_have(lt::piece_index_t piece) {
    if (!join()) return false;
    torrent_.ration()->peer_has(*id_, from_libtorrent(piece), TorrentPolicy::now());
    torrent_.act();
    return false;
}

bool OriginPeer::on_dont_have(lt::piece_index_t piece) {
    if (!join()) return false;
    torrent_.ration()->peer_lost(*id_, from_libtorrent(piece), TorrentPolicy::now());
    torrent_.act();
    return false;
}

bool OriginPeer::on_bitfield(const lt::bitfield& pieces) {
    if (!join()) return false;
    std::vector<PieceIndex> theirs;
    for (int piece = 0; piece < pieces.size(); ++piece) {
        if (pieces[piece]) theirs.push_back(static_cast<PieceIndex>(piece));
    }
    torrent_.ration()->peer_has(*id_, theirs, TorrentPolicy::now());
    torrent_.act();
    return false;
}

bool OriginPeer::on_have_all() {
    if (!join()) return false;
    torrent_.ration()->peer_has_all(*id_, TorrentPolicy::now());
    torrent_.act();
    return false;
}

bool OriginPeer::on_request(const lt::peer_request& request) {
    if (!join() || static_cast<int>(request.piece) < 0 || request.start < 0 || request.length <= 0)
        return false;
    const auto piece = static_cast<PieceIndex>(static_cast<int>(request.piece));
    const auto answer = torrent_.ration()->request(*id_, piece, TorrentPolicy::now());
    torrent_.act();
    if (answer == policy::Ration::Answer::kYes) return false;
    if (!shoal_) {
        // libtorrent's own choker may have unchoked it since. It rejects the request itself once the peer is
        // choked.
        connection_.choke_this_peer();
        return false;
    }
    const std::string reject = wire::reject(piece, static_cast<std::uint32_t>(request.start),
                                            static_cast<std::uint32_t>(request.length));
    send(connection_, reject);
    return true;
}

void OriginPeer::sent_choke() {
    // Whom the ration chokes did nothing to deserve it.
    if (torrent_.ration() != nullptr && !torrent_.ration()->released()) grace_.give();
    grace_.choked(TorrentPolicy::now());
}

bool OriginPeer::can_disconnect(const lt::error_code& why) {
    if (why == lt::errors::too_many_requests_when_choked) return !grace_.covers(TorrentPolicy::now());
    // It asks for nothing because it was shown nothing: in a large swarm its next turn is more than
    // libtorrent's minute away.
    if (why != lt::errors::timed_out_no_request && why != lt::errors::timed_out_no_interest) return true;
    return !shoal_ || torrent_.ration() == nullptr || torrent_.ration()->released();
}

void OriginPeer::sent_piece(const lt::peer_request& block) {
    if (!id_) return;
    // What follows from it waits for the next event: see TorrentPolicy::act.
    torrent_.ration()->sent(*id_, static_cast<PieceIndex>(static_cast<int>(block.piece)),
                            static_cast<std::uint32_t>(block.length), TorrentPolicy::now());
}

void OriginPeer::tick() {
    torrent_.act();
}

bool OriginPeer::on_extended(int length, int message, lt::span<const char> body) {
    if (message != wire::kOriginsId) return false;
    if (!id_ || !shoal_) return true;
    if (body.size() < length) return true;
    const auto origins = wire::parse_origins({body.data(), static_cast<std::size_t>(body.size())});
    if (origins) {
        torrent_.ration()->origins_reported(*id_, *origins, TorrentPolicy::now());
        torrent_.act();
    }
    return true;
}

}  // namespace shoal::client
