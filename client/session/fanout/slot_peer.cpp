#include "client/session/fanout/slot_peer.hpp"

#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/peer_request.hpp>
#include <string>
#include <utility>

#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

SlotPeer* SlotPeer::of(const lt::peer_connection_handle& connection) {
    return plugin_of<SlotPeer>(connection, kType);
}

bool SlotPeer::may_ask(const lt::peer_connection_handle& connection) {
    const SlotPeer* peer = of(connection);
    EqualSlots* slots = peer == nullptr ? nullptr : peer->slots();
    return slots == nullptr || !peer->equal_ || peer->rations_ || peer->imports_ ||
           slots->served().serves(*peer->id_);
}

void SlotPeer::release(const lt::peer_connection_handle& connection) {
    SlotPeer* peer = of(connection);
    EqualSlots* slots = peer == nullptr ? nullptr : peer->slots();
    if (slots == nullptr || !peer->equal_ || !std::exchange(peer->rations_, false) || peer->imports_) return;
    slots->revoke(*peer->id_);
    slots->serve(*peer->id_);
}

void SlotPeer::apply_role(const lt::peer_connection_handle& connection,
                          std::shared_ptr<const ZoneRole> role) {
    SlotPeer* peer = of(connection);
    EqualSlots* slots = peer == nullptr ? nullptr : peer->slots();
    if (slots == nullptr || !peer->equal_) return;
    const bool changed = std::exchange(peer->imports_, role->imports) != role->imports;
    slots->set_role(*peer->id_, std::move(role));
    if (!changed || peer->rations_) return;
    if (peer->imports_) {
        slots->served().left(*peer->id_);
        slots->act();
    } else {
        slots->revoke(*peer->id_);
        slots->serve(*peer->id_);
    }
}

void SlotPeer::flush(const lt::peer_connection_handle& connection) {
    const SlotPeer* peer = of(connection);
    EqualSlots* slots = peer == nullptr ? nullptr : peer->slots();
    if (slots != nullptr && peer->equal_) slots->batches().release(*peer->id_);
}

void SlotPeer::become_origin(const lt::peer_connection_handle& connection) {
    const SlotPeer* peer = of(connection);
    if (EqualSlots* slots = peer == nullptr ? nullptr : peer->slots()) slots->served().become_origin();
}

EqualSlots* SlotPeer::slots() const {
    const auto torrent = torrent_.lock();
    return torrent == nullptr ? nullptr : torrent->equal_slots();
}

policy::PeerId SlotPeer::id(EqualSlots& slots) {
    if (!id_) id_ = slots.add(connection_, 0);
    return *id_;
}

void SlotPeer::add_handshake(lt::entry& handshake) {
    const auto torrent = torrent_.lock();
    if (torrent == nullptr || !torrent->wants_everything()) return;
    handshake["m"][std::string(wire::kSlotsMessage)] = std::int64_t{wire::kSlotsId};
    rations_ = torrent->ration() != nullptr && !torrent->ration()->released();
}

bool SlotPeer::on_extension_handshake(const lt::bdecode_node& handshake) {
    const auto torrent = torrent_.lock();
    EqualSlots* slots = this->slots();
    if (slots == nullptr || equal_ || !torrent->wants_everything()) return true;
    const std::uint8_t message = message_id(handshake, wire::kSlotsMessage);
    if (message == 0) return true;
    equal_ = true;
    if (id_) slots->remove(*id_);
    id_ = slots->add(connection_, message);
    const auto theirs = handshake.dict_find_dict(std::string(wire::kHandshakeKey));
    if (theirs && theirs.dict_find_int(std::string(wire::kRationKey))) slots->mark_rationing(*id_);
    torrent->chooses();
    if (!rations_) slots->serve(*id_);
    return true;
}

void SlotPeer::on_disconnect(const lt::error_code&) {
    EqualSlots* slots = this->slots();
    if (slots != nullptr && id_) slots->remove(*id_);
    id_.reset();
    equal_ = false;
}

bool SlotPeer::on_unchoke() {
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_) return false;
    slots->set_depth(*id_);
    return slots->needs_slot(*id_) && !slots->suppliers().serves(*id_);
}

bool SlotPeer::interested(bool now) {
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_) return false;
    slots->served().interested(*id_, now);
    slots->act();
    return false;
}

bool SlotPeer::on_have(lt::piece_index_t piece) {
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_) return false;
    slots->announced(*id_, from_libtorrent(piece));
    return false;
}

bool SlotPeer::announced_many() {
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_) return false;
    slots->suppliers().announced_many(*id_);
    return false;
}

bool SlotPeer::on_request(const lt::peer_request&) {
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_) return false;
    slots->served().asked(*id_);
    slots->batches().release(*id_);
    return false;
}

void SlotPeer::sent_piece(const lt::peer_request&) {
    EqualSlots* slots = this->slots();
    if (slots != nullptr && equal_) slots->batches().release(*id_);
}

bool SlotPeer::on_piece(const lt::peer_request& block, lt::span<const char>) {
    EqualSlots* slots = this->slots();
    if (slots == nullptr) return false;
    slots->received(id(*slots), from_libtorrent(block.piece), static_cast<std::uint32_t>(block.start));
    return false;
}

bool SlotPeer::on_reject(const lt::peer_request& block) {
    if (EqualSlots* slots = this->slots()) slots->refused(id(*slots), from_libtorrent(block.piece));
    return false;
}

void SlotPeer::sent_request(const lt::peer_request& block) {
    if (EqualSlots* slots = this->slots())
        slots->asked(id(*slots), from_libtorrent(block.piece), static_cast<std::uint32_t>(block.start));
}

bool SlotPeer::on_extended(int length, int message, lt::span<const char> body) {
    if (message != wire::kSlotsId) return false;
    EqualSlots* slots = this->slots();
    if (slots == nullptr || !equal_ || length != 1 || body.size() != 1) return true;
    const auto kind = static_cast<std::uint8_t>(body[0]);
    if (kind > static_cast<std::uint8_t>(EqualSlots::Message::kStarve)) return true;
    slots->heard(*id_, static_cast<EqualSlots::Message>(kind));
    return true;
}

}  // namespace shoal::client
