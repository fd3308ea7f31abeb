#include "client/session/fanout/slot_peer.hpp"

#include <libtorrent/entry.hpp>
#include <libtorrent/peer_request.hpp>
#include <string>
#include <utility>

#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

bool SlotPeer::may_ask() const {
    return !equal_ || rations_ || imports_ || slots_.served().serves(*id_);
}

void SlotPeer::release() {
    if (!equal_ || !std::exchange(rations_, false) || imports_) return;
    slots_.revoke(*id_);
    slots_.serve(*id_);
}

void SlotPeer::apply_role(std::shared_ptr<const ZoneRole> role) {
    if (!equal_) return;
    const bool changed = std::exchange(imports_, role->imports) != role->imports;
    slots_.set_role(*id_, std::move(role));
    if (!changed || rations_) return;
    if (imports_) {
        slots_.served().left(*id_);
        slots_.act();
    } else {
        slots_.revoke(*id_);
        slots_.serve(*id_);
    }
}

void SlotPeer::flush() {
    if (equal_) slots_.batches().release(*id_);
}

policy::PeerId SlotPeer::id() {
    if (!id_) id_ = slots_.add(connection_, 0);
    return *id_;
}

void SlotPeer::add_handshake(lt::entry& handshake) {
    if (!torrent_.wants_everything()) return;
    handshake["m"][std::string(wire::kSlotsMessage)] = std::int64_t{wire::kSlotsId};
    rations_ = torrent_.ration() != nullptr && !torrent_.ration()->released();
}

bool SlotPeer::on_peer_handshake(const PeerHandshake& handshake) {
    if (equal_ || handshake.slots_id == 0 || !torrent_.wants_everything()) return true;
    equal_ = true;
    if (id_) slots_.remove(*id_);
    id_ = slots_.add(connection_, handshake.slots_id);
    if (handshake.origin) slots_.mark_rationing(*id_);
    torrent_.chooses();
    if (!rations_) slots_.serve(*id_);
    return true;
}

void SlotPeer::on_disconnect(const lt::error_code&) {
    if (id_) slots_.remove(*id_);
    id_.reset();
    equal_ = false;
}

bool SlotPeer::on_unchoke() {
    if (!equal_) return false;
    slots_.set_depth(*id_);
    return slots_.needs_slot(*id_) && !slots_.suppliers().serves(*id_);
}

bool SlotPeer::interested(bool now) {
    if (!equal_) return false;
    slots_.served().interested(*id_, now);
    slots_.act();
    return false;
}

bool SlotPeer::on_have(lt::piece_index_t piece) {
    if (equal_) slots_.announced(*id_, from_libtorrent(piece));
    return false;
}

bool SlotPeer::announced_many() {
    if (equal_) slots_.suppliers().announced_many(*id_);
    return false;
}

bool SlotPeer::on_request(const lt::peer_request&) {
    if (equal_) slots_.served().asked(*id_);
    flush();
    return false;
}

bool SlotPeer::on_piece(const lt::peer_request& block, lt::span<const char>) {
    slots_.received(id(), from_libtorrent(block.piece), static_cast<std::uint32_t>(block.start));
    return false;
}

bool SlotPeer::on_reject(const lt::peer_request& block) {
    slots_.refused(id(), from_libtorrent(block.piece));
    return false;
}

void SlotPeer::sent_request(const lt::peer_request& block) {
    slots_.asked(id(), from_libtorrent(block.piece), static_cast<std::uint32_t>(block.start));
}

bool SlotPeer::on_extended(int length, int message, lt::span<const char> body) {
    if (message != wire::kSlotsId) return false;
    if (!equal_ || length != 1 || body.size() != 1) return true;
    const auto kind = static_cast<std::uint8_t>(body[0]);
    if (kind > static_cast<std::uint8_t>(EqualSlots::Message::kStarve)) return true;
    slots_.heard(*id_, static_cast<EqualSlots::Message>(kind));
    return true;
}

}  // namespace shoal::client
