#include "client/session/fanout/zone_peer.hpp"

#include <sys/ioctl.h>

#include <algorithm>
#include <libtorrent/entry.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_request.hpp>
#include <string>
#include <utility>

#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/fanout/torrent_zone.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

using policy::ZoneMessage;
using policy::ZoneMode;

namespace {

std::string zone_name_on(const lt::peer_connection_handle& connection, const OwnZone& zone) {
    return zone.name_at(from_libtorrent(connection.local_endpoint().address(), 0).address);
}

}  // namespace

ZonePeer::ZonePeer(FleetPeer& peer, TorrentPolicy& torrent, TorrentZone& zone, bool takes_part)
    : PeerRole(peer, torrent), zone_(zone), id_(zone.connecting(address())), takes_part_(takes_part) {}

IpAddress ZonePeer::address() const {
    return from_libtorrent(connection_.remote().address(), 0).address;
}

bool ZonePeer::is_slow() const {
    return is_member() && zone_.is_slow_or_silent(id_);
}

bool ZonePeer::has_backlog() const {
    constexpr int kBlock = 16 << 10;
    lt::tcp::socket* const socket = internals::tcp_socket(connection_);
    if (socket == nullptr) return false;
    int unread = 0;
    int unsent = 0;
    ::ioctl(socket->native_handle(), FIONREAD, &unread);
    ::ioctl(socket->native_handle(), TIOCOUTQ, &unsent);
    return unsent >= kBlock || (unread > 0 && waits_to_receive(connection_));
}

void ZonePeer::suspend(bool suspended) {
    if (!is_remote() || std::exchange(suspended_, suspended) == suspended) return;
    update_usable();
    zone_.act();
}

void ZonePeer::reserve(bool reserved) {
    if (!is_remote()) return;
    reserved = reserved && zone_.member().has_local_peers();
    if (std::exchange(reserved_here_, reserved) != reserved)
        send({.kind = ZoneMessage::Kind::kReserved, .value = reserved ? 1U : 0U});
}

void ZonePeer::publish_role() {
    if (peer_.slot) peer_.slot->apply_role(role_);
}

bool ZonePeer::has(policy::PieceIndex piece) const {
    const int index = static_cast<int>(piece);
    if (is_remote()) return has_all_ || (index < pieces_.size() && pieces_[index]);
    return announcing_ == piece || internals::has_piece(connection_, index);
}

void ZonePeer::send(const ZoneMessage& message) {
    client::send(connection_, wire::zone(message_id_, message));
    if (peer_.slot) peer_.slot->flush();
}

void ZonePeer::apply_mode() {
    if (!is_remote() || zone_.is_complete()) return;
    const ZoneMode mode = zone_.member().mode();
    if (std::exchange(sent_mode_, mode) == mode) return;
    send({.kind = ZoneMessage::Kind::kMode, .value = static_cast<std::uint32_t>(mode)});
    const bool hidden = mode != ZoneMode::kOpen;
    if (std::exchange(role_->hidden, hidden) == hidden) return;
    publish_role();
    if (rations_) return;
    if (!hidden) return send({ZoneMessage::Kind::kShowAll});
    if (role_->pieces == 0) return;
    role_->shows_all = true;
    send({ZoneMessage::Kind::kShowNone});
    for (const policy::PieceIndex piece : zone_.member().imports().imports_from(id_))
        send({ZoneMessage::Kind::kShowPiece, piece});
}

void ZonePeer::add_handshake(lt::entry& handshake) {
    if (!takes_part_) return;
    handshake["m"][std::string(wire::kZoneMessage)] = std::int64_t{wire::kZoneId};
    handshake[std::string(wire::kZoneMessage)] = zone_name_on(connection_, zone_.own());
    handshake[std::string(wire::kZoneHostKey)] = static_cast<std::int64_t>(zone_.self());
}

void ZonePeer::end_handshake_without_zone() {
    if (side_ != Side::kConnecting) return;
    side_ = Side::kUnknown;
    zone_.connected(id_, nullptr);
}

bool ZonePeer::on_peer_handshake(const PeerHandshake& handshake) {
    message_id_ = handshake.zone_id;
    if (!takes_part_ || handshake.zone.empty() || message_id_ == 0) {
        end_handshake_without_zone();
        return false;
    }
    if (side_ == Side::kUnknown) id_ = zone_.connecting(address());
    side_ = handshake.zone == zone_name_on(connection_, zone_.own()) ? Side::kLocal : Side::kRemote;
    is_origin_ = handshake.origin.has_value();
    if (is_remote()) {
        rations_ = is_origin_;
        role_->zone = zone_tag::hash(handshake.zone);
        zone_.member().remote_joined(id_, role_->zone, handshake.zone_host);
    } else {
        zone_.own().has_other_hosts = true;
        zone_.member().local_joined(id_, handshake.zone_host);
    }
    publish_role();
    zone_.connected(id_, this);
    apply_mode();
    zone_.act();
    return true;
}

void ZonePeer::leave() {
    end_handshake_without_zone();
    const bool was_member = is_member();
    side_ = Side::kUnknown;
    if (was_member) zone_.left(id_);
}

void ZonePeer::record(policy::PieceIndex piece, bool has) {
    const int index = static_cast<int>(piece);
    if (has_all_ || this->has(piece) == has) return;
    if (index >= pieces_.size()) pieces_.resize(index + 1, false);
    has ? pieces_.set_bit(index) : pieces_.clear_bit(index);
    role_->pieces = has ? role_->pieces + 1 : role_->pieces - 1;
}

bool ZonePeer::on_have(lt::piece_index_t index) {
    // libtorrent's own limit for a torrent whose manifest is not known yet.
    constexpr int kMaxPieces = 1 << 21;
    const int count = zone_.pieces().empty() ? kMaxPieces : zone_.pieces().size();
    if (!is_member() || static_cast<int>(index) < 0 || static_cast<int>(index) >= count) return false;
    if (rations_) return sent_mode_ == ZoneMode::kSupplied;
    const policy::PieceIndex piece = from_libtorrent(index);
    if (is_remote()) record(piece, true);
    announcing_ = piece;
    zone_.member().announced(id_, piece, policy::TimePoint::clock::now());
    zone_.act();
    announcing_.reset();
    return role_->hidden && !zone_.member().imports().imports(id_, piece);
}

bool ZonePeer::on_dont_have(lt::piece_index_t index) {
    if (!is_remote() || static_cast<int>(index) < 0) return false;
    if (has_all_ && !rations_ && !zone_.pieces().empty()) {
        has_all_ = false;
        pieces_ = lt::bitfield(zone_.pieces().size(), true);
        role_->pieces = static_cast<std::uint32_t>(pieces_.size());
    }
    record(from_libtorrent(index), false);
    zone_.member().imports().lost(id_, from_libtorrent(index), policy::TimePoint::clock::now());
    zone_.act();
    return false;
}

bool ZonePeer::on_bitfield(const lt::bitfield& pieces) {
    if (!is_remote()) return false;
    pieces_ = pieces;
    has_all_ = rations_;
    role_->pieces = static_cast<std::uint32_t>(pieces.count());
    return announced_many();
}

bool ZonePeer::on_have_all() {
    if (!is_remote()) return false;
    has_all_ = true;
    role_->pieces = UINT32_MAX / 2;
    return announced_many();
}

bool ZonePeer::on_have_none() {
    role_->shows_all = false;
    return false;
}

bool ZonePeer::announced_many() {
    // LeecherPeer has kept an origin's first HAVE_ALL from this role, so this one ends the rationing.
    rations_ = false;
    if (is_member()) {
        zone_.member().imports().announced_many(id_);
        zone_.act();
    }
    return role_->hidden;
}

bool ZonePeer::on_request(const lt::peer_request&) {
    if (side_ == Side::kLocal) zone_.member().election().saw_traffic(id_);
    return false;
}

bool ZonePeer::on_piece(const lt::peer_request&, lt::span<const char> bytes) {
    if (!is_member()) return false;
    zone_.count_block();
    if (is_remote()) zone_.own().received += static_cast<std::uint64_t>(bytes.size());
    const policy::TimePoint now = policy::TimePoint::clock::now();
    zone_.count_received(static_cast<std::uint32_t>(bytes.size()));
    zone_.member().rates().answered(id_, static_cast<std::uint32_t>(bytes.size()), now);
    zone_.member().received_block(id_, now);
    return false;
}

bool ZonePeer::on_reject(const lt::peer_request&) {
    if (is_member()) zone_.member().rates().answered(id_, 0, policy::TimePoint::clock::now());
    return false;
}

void ZonePeer::sent_request(const lt::peer_request& block) {
    if (!is_member()) return;
    zone_.member().rates().requested(id_, policy::TimePoint::clock::now());
    if (!is_remote()) return;
    const policy::PieceIndex piece = from_libtorrent(block.piece);
    policy::PieceImports& imports = zone_.member().imports();
    // The peer is about to withdraw this piece, and libtorrent could not repeat a request that it rejects.
    if (role_->hidden && !rations_ && !imports.imports(id_, piece))
        send({ZoneMessage::Kind::kShowPiece, piece});
    if (imports.requested(id_, piece)) zone_.act();
}

void ZonePeer::sent_piece(const lt::peer_request& block) {
    if (!is_member()) return;
    zone_.count_block();
    if (!is_remote()) return;
    zone_.own().sent += static_cast<std::uint64_t>(block.length);
    // The invitations wait for the next event, because libtorrent is in the middle of sending.
    if (block.start == 0 && zone_.is_rationing())
        zone_.member().grants().exported(from_libtorrent(block.piece));
}

void ZonePeer::update_usable() const {
    zone_.member().imports().set_usable(id_, !suspended_ && !reserved_by_peer_);
}

bool ZonePeer::on_extended(int length, int message, lt::span<const char> body) {
    if (message != wire::kZoneId) return false;
    if (!is_member() || body.size() < length) return true;
    const auto parsed = wire::parse_zone({body.data(), static_cast<std::size_t>(body.size())});
    if (!parsed) return true;
    if (is_remote() && parsed->kind != ZoneMessage::Kind::kSlowHost)
        answer_remote(*parsed);
    else
        zone_.member().receive(id_, *parsed, policy::TimePoint::clock::now());
    zone_.act();
    return true;
}

void ZonePeer::answer_remote(const ZoneMessage& message) {
    // A peer that asks and never reads must not fill this host's memory with answers.
    constexpr int kMaxBacklog = 8 << 20;
    if (internals::unsent_bytes(connection_) > kMaxBacklog) return;
    switch (message.kind) {
        case ZoneMessage::Kind::kShowPiece:
            if (!zone_.has(policy::kThisHost, message.piece)) return;
            client::send(connection_, wire::have(message.piece));
            unchoke(connection_);
            break;
        case ZoneMessage::Kind::kShowAll:
            if (zone_.pieces().none_set()) return;
            client::send(connection_,
                         wire::bitfield({zone_.pieces().data(),
                                         static_cast<std::size_t>(zone_.pieces().size() + 7) / 8}));
            break;
        case ZoneMessage::Kind::kShowNone:
            client::send(connection_, wire::have_none());
            break;
        case ZoneMessage::Kind::kMode:
            role_->imports = message.value != static_cast<std::uint32_t>(ZoneMode::kOpen);
            publish_role();
            if (peer_.origin)
                peer_.origin->set_supplied(message.value == static_cast<std::uint32_t>(ZoneMode::kSupplied));
            break;
        case ZoneMessage::Kind::kReserved:
            reserved_by_peer_ = message.value != 0;
            update_usable();
            break;
        default:
            break;
    }
    if (peer_.slot) peer_.slot->flush();
}

bool ZonePeer::can_disconnect(const lt::error_code& why) {
    if (!is_member() || !(role_->hidden || role_->imports)) return true;
    // Without the hidden pieces, the connection seems useless to libtorrent.
    if (why == lt::errors::uninteresting_upload_peer) return zone_.is_complete();
    return why != lt::errors::timed_out_no_interest && why != lt::errors::timed_out_no_request;
}

}  // namespace shoal::client
