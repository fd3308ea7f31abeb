#include "client/session/fanout/zone_peer.hpp"

#include <sys/ioctl.h>

#include <algorithm>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_request.hpp>
#include <string>
#include <utility>

#include "client/session/fanout/origin_peer.hpp"
#include "client/session/fanout/slot_peer.hpp"
#include "client/session/fanout/torrent_zone.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/client_id.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

using policy::ZoneMessage;
using policy::ZoneMode;

ZonePeer::ZonePeer(Connection connection, const std::shared_ptr<TorrentZone>& zone, bool takes_part)
    : connection_(std::move(connection)),
      zone_(zone),
      id_(zone->connecting(address())),
      takes_part_(takes_part) {}

ZonePeer::~ZonePeer() {
    try {
        leave();
    } catch (...) {  // the zone has forgotten this peer before anything can throw
    }
}

std::string_view ZonePeer::zone_in(const lt::bdecode_node& handshake) {
    const auto name = handshake.dict_find_string_value(std::string(wire::kZoneMessage));
    return name.size() > kMaxZoneLength ? std::string_view() : std::string_view(name.data(), name.size());
}

IpAddress ZonePeer::address() const {
    return from_libtorrent(connection_.remote().address(), 0).address;
}

bool ZonePeer::is_remote(const Connection& connection) {
    const auto* const peer = plugin_of<ZonePeer>(connection, kType);
    return peer != nullptr && peer->is_remote();
}

bool ZonePeer::is_slow(const Connection& connection) {
    const auto* const peer = plugin_of<ZonePeer>(connection, kType);
    const auto zone = peer == nullptr ? nullptr : peer->zone();
    return zone != nullptr && zone->is_slow_or_silent(peer->id_);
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

void ZonePeer::suspend(const Connection& connection, bool suspended) {
    auto* const peer = plugin_of<ZonePeer>(connection, kType);
    const auto zone = peer == nullptr ? nullptr : peer->zone();
    if (zone == nullptr || !peer->is_remote() || std::exchange(peer->suspended_, suspended) == suspended)
        return;
    peer->update_usable(*zone);
    zone->act();
}

void ZonePeer::reserve(const Connection& connection, bool reserved) {
    auto* const peer = plugin_of<ZonePeer>(connection, kType);
    const auto zone = peer == nullptr ? nullptr : peer->zone();
    if (zone == nullptr || !peer->is_remote()) return;
    reserved = reserved && zone->member().has_local_peers();
    if (std::exchange(peer->reserved_here_, reserved) != reserved)
        peer->send({.kind = ZoneMessage::Kind::kReserved, .value = reserved ? 1U : 0U});
}

std::shared_ptr<TorrentZone> ZonePeer::zone() const {
    return side_ == Side::kLocal || side_ == Side::kRemote ? zone_.lock() : nullptr;
}

bool ZonePeer::has(policy::PieceIndex piece) const {
    const int index = static_cast<int>(piece);
    if (is_remote()) return has_all_ || (index < pieces_.size() && pieces_[index]);
    return announcing_ == piece || internals::has_piece(connection_, index);
}

void ZonePeer::send(const ZoneMessage& message) {
    client::send(connection_, wire::zone(message_id_, message));
    SlotPeer::flush(connection_);
}

void ZonePeer::apply_mode() {
    const auto zone = this->zone();
    if (zone == nullptr || !is_remote() || zone->is_complete()) return;
    const ZoneMode mode = zone->member().mode();
    if (std::exchange(sent_mode_, mode) == mode) return;
    send({.kind = ZoneMessage::Kind::kMode, .value = static_cast<std::uint32_t>(mode)});
    const bool hidden = mode != ZoneMode::kOpen;
    if (std::exchange(role_->hidden, hidden) == hidden) return;
    SlotPeer::apply_role(connection_, role_);
    if (rations_) return;
    if (!hidden) return send({ZoneMessage::Kind::kShowAll});
    if (role_->pieces == 0) return;
    role_->shows_all = true;
    send({ZoneMessage::Kind::kShowNone});
    for (const policy::PieceIndex piece : zone->member().imports().imports_from(id_))
        send({ZoneMessage::Kind::kShowPiece, piece});
}

void ZonePeer::add_handshake(lt::entry& handshake) {
    const auto zone = zone_.lock();
    if (zone == nullptr || !takes_part_) return;
    handshake["m"][std::string(wire::kZoneMessage)] = std::int64_t{wire::kZoneId};
    handshake[std::string(wire::kZoneMessage)] = zone->own().name();
    handshake[std::string(wire::kZoneHostKey)] = static_cast<std::int64_t>(zone->self());
}

bool ZonePeer::on_handshake(lt::span<const char>) {
    if (!is_client(connection_, "SH")) end_handshake_without_zone();
    return true;
}

void ZonePeer::end_handshake_without_zone() {
    if (side_ != Side::kConnecting) return;
    side_ = Side::kUnknown;
    if (const auto zone = zone_.lock()) zone->connected(id_, nullptr);
}

bool ZonePeer::on_extension_handshake(const lt::bdecode_node& handshake) {
    // A second extended handshake (BEP 10 allows it) changes nothing here.
    if (side_ == Side::kLocal || side_ == Side::kRemote) return true;
    const auto zone = zone_.lock();
    const std::string_view name = zone_in(handshake);
    message_id_ = message_id(handshake, wire::kZoneMessage);
    if (zone == nullptr || !takes_part_ || name.empty() || message_id_ == 0) {
        end_handshake_without_zone();
        return false;
    }
    if (side_ == Side::kUnknown) id_ = zone->connecting(address());
    side_ = name == zone->own().name() ? Side::kLocal : Side::kRemote;
    const auto host =
        static_cast<policy::HostId>(handshake.dict_find_int_value(std::string(wire::kZoneHostKey)));
    const auto theirs = handshake.dict_find_dict(std::string(wire::kHandshakeKey));
    is_origin_ = theirs && theirs.dict_find_int(std::string(wire::kRationKey));
    if (is_remote()) {
        rations_ = is_origin_;
        role_->zone = zone_tag::hash(name);
        zone->member().remote_joined(id_, role_->zone, host);
    } else {
        zone->own().has_other_hosts = true;
        zone->member().local_joined(id_, host);
    }
    SlotPeer::apply_role(connection_, role_);
    zone->connected(id_, this);
    apply_mode();
    zone->act();
    return true;
}

void ZonePeer::on_disconnect(const lt::error_code&) {
    leave();
}

void ZonePeer::leave() {
    end_handshake_without_zone();
    const auto zone = this->zone();
    side_ = Side::kUnknown;
    if (zone != nullptr) zone->left(id_);
}

void ZonePeer::record(policy::PieceIndex piece, bool has) {
    const int index = static_cast<int>(piece);
    if (has_all_ || this->has(piece) == has) return;
    if (index >= pieces_.size()) pieces_.resize(index + 1, false);
    has ? pieces_.set_bit(index) : pieces_.clear_bit(index);
    role_->pieces = has ? role_->pieces + 1 : role_->pieces - 1;
}

bool ZonePeer::on_have(lt::piece_index_t index) {
    const auto zone = this->zone();
    // libtorrent's own limit for a torrent whose manifest is not known yet.
    constexpr int kMaxPieces = 1 << 21;
    const int count = zone == nullptr || zone->pieces().empty() ? kMaxPieces : zone->pieces().size();
    if (zone == nullptr || static_cast<int>(index) < 0 || static_cast<int>(index) >= count) return false;
    if (rations_) return sent_mode_ == ZoneMode::kSupplied;
    const policy::PieceIndex piece = from_libtorrent(index);
    if (is_remote()) record(piece, true);
    announcing_ = piece;
    zone->member().announced(id_, piece, policy::TimePoint::clock::now());
    zone->act();
    announcing_.reset();
    return role_->hidden && !zone->member().imports().imports(id_, piece);
}

bool ZonePeer::on_dont_have(lt::piece_index_t index) {
    const auto zone = this->zone();
    if (zone == nullptr || !is_remote() || static_cast<int>(index) < 0) return false;
    if (has_all_ && !rations_ && !zone->pieces().empty()) {
        has_all_ = false;
        pieces_ = lt::bitfield(zone->pieces().size(), true);
        role_->pieces = static_cast<std::uint32_t>(pieces_.size());
    }
    record(from_libtorrent(index), false);
    zone->member().imports().lost(id_, from_libtorrent(index), policy::TimePoint::clock::now());
    zone->act();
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
    // LeecherPeer has kept an origin's first HAVE_ALL from this plugin, so this one ends the rationing.
    rations_ = false;
    if (const auto zone = this->zone()) {
        zone->member().imports().announced_many(id_);
        zone->act();
    }
    return role_->hidden;
}

bool ZonePeer::on_request(const lt::peer_request&) {
    if (const auto zone = this->zone(); zone != nullptr && !is_remote())
        zone->member().election().saw_traffic(id_);
    return false;
}

bool ZonePeer::on_piece(const lt::peer_request&, lt::span<const char> bytes) {
    const auto zone = this->zone();
    if (zone == nullptr) return false;
    zone->count_block();
    if (is_remote()) zone->own().received += static_cast<std::uint64_t>(bytes.size());
    const policy::TimePoint now = policy::TimePoint::clock::now();
    zone->count_received(static_cast<std::uint32_t>(bytes.size()));
    zone->member().rates().answered(id_, static_cast<std::uint32_t>(bytes.size()), now);
    zone->member().received_block(id_, now);
    return false;
}

bool ZonePeer::on_reject(const lt::peer_request&) {
    if (const auto zone = this->zone())
        zone->member().rates().answered(id_, 0, policy::TimePoint::clock::now());
    return false;
}

void ZonePeer::sent_request(const lt::peer_request& block) {
    const auto zone = this->zone();
    if (zone == nullptr) return;
    zone->member().rates().requested(id_, policy::TimePoint::clock::now());
    if (!is_remote()) return;
    const policy::PieceIndex piece = from_libtorrent(block.piece);
    policy::PieceImports& imports = zone->member().imports();
    // The peer is about to withdraw this piece, and libtorrent could not repeat a request that it rejects.
    if (role_->hidden && !rations_ && !imports.imports(id_, piece))
        send({ZoneMessage::Kind::kShowPiece, piece});
    if (imports.requested(id_, piece)) zone->act();
}

void ZonePeer::sent_piece(const lt::peer_request& block) {
    const auto zone = this->zone();
    if (zone == nullptr) return;
    zone->count_block();
    if (!is_remote()) return;
    zone->own().sent += static_cast<std::uint64_t>(block.length);
    // The invitations wait for the next event, because libtorrent is in the middle of sending.
    if (block.start == 0 && zone->is_rationing())
        zone->member().grants().exported(from_libtorrent(block.piece));
}

void ZonePeer::update_usable(TorrentZone& zone) const {
    zone.member().imports().set_usable(id_, !suspended_ && !reserved_by_peer_);
}

bool ZonePeer::on_extended(int length, int message, lt::span<const char> body) {
    if (message != wire::kZoneId) return false;
    const auto zone = this->zone();
    if (zone == nullptr || body.size() < length) return true;
    const auto parsed = wire::parse_zone({body.data(), static_cast<std::size_t>(body.size())});
    if (!parsed) return true;
    if (is_remote() && parsed->kind != ZoneMessage::Kind::kSlowHost)
        answer_remote(*zone, *parsed);
    else
        zone->member().receive(id_, *parsed, policy::TimePoint::clock::now());
    zone->act();
    return true;
}

void ZonePeer::answer_remote(TorrentZone& zone, const ZoneMessage& message) {
    // A peer that asks and never reads must not fill this host's memory with answers.
    constexpr int kMaxBacklog = 8 << 20;
    if (internals::unsent_bytes(connection_) > kMaxBacklog) return;
    switch (message.kind) {
        case ZoneMessage::Kind::kShowPiece:
            if (!zone.has(policy::kThisHost, message.piece)) return;
            client::send(connection_, wire::have(message.piece));
            unchoke(connection_);
            break;
        case ZoneMessage::Kind::kShowAll:
            if (zone.pieces().none_set()) return;
            client::send(connection_,
                         wire::bitfield(
                             {zone.pieces().data(), static_cast<std::size_t>(zone.pieces().size() + 7) / 8}));
            break;
        case ZoneMessage::Kind::kShowNone:
            client::send(connection_, wire::have_none());
            break;
        case ZoneMessage::Kind::kMode:
            role_->imports = message.value != static_cast<std::uint32_t>(ZoneMode::kOpen);
            SlotPeer::apply_role(connection_, role_);
            OriginPeer::set_supplied(connection_,
                                     message.value == static_cast<std::uint32_t>(ZoneMode::kSupplied));
            break;
        case ZoneMessage::Kind::kReserved:
            reserved_by_peer_ = message.value != 0;
            update_usable(zone);
            break;
        default:
            break;
    }
    SlotPeer::flush(connection_);
}

bool ZonePeer::can_disconnect(const lt::error_code& why) {
    const auto zone = this->zone();
    if (zone == nullptr || !(role_->hidden || role_->imports)) return true;
    // Without the hidden pieces, the connection seems useless to libtorrent.
    if (why == lt::errors::uninteresting_upload_peer) return zone->is_complete();
    return why != lt::errors::timed_out_no_interest && why != lt::errors::timed_out_no_request;
}

}  // namespace shoal::client
