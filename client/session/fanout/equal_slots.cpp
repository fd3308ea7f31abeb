#include "client/session/fanout/equal_slots.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/send_hold.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/tcp_state.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

EqualSlots::EqualSlots(std::uint64_t seed)
    : served_(seed, std::bind_front(&EqualSlots::pieces_of, this)),
      suppliers_(std::bind_front(&EqualSlots::has, this)) {}

bool EqualSlots::has(policy::PeerId id, policy::PieceIndex piece) const {
    const Peer& peer = peers_.at(id);
    if (peer.connection.native_handle() == nullptr) return false;
    return peer.announcing == piece || peer.connection.has_piece(to_libtorrent(piece));
}

std::uint32_t EqualSlots::pieces_of(policy::PeerId id) const {
    const Peer& peer = peers_.at(id);
    const auto visible = static_cast<std::uint32_t>(internals::piece_count(peer.connection));
    return peer.role && peer.role->hidden ? std::min(peer.role->pieces, suppliers_.wanted().count())
                                          : visible;
}

std::uint32_t EqualSlots::median_pieces() const {
    if (peers_.empty()) return 0;
    std::vector<std::uint32_t> counts;
    counts.reserve(peers_.size());
    for (const auto& [id, peer] : peers_) counts.push_back(pieces_of(id));
    const auto middle = counts.begin() + std::ssize(counts) / 2;
    std::nth_element(counts.begin(), middle, counts.end());
    return *middle;
}

bool EqualSlots::is_idle(policy::PeerId id) const {
    const Peer& peer = peers_.at(id);
    // The leader grants imports by who has which piece at this moment.
    if (peer.role && peer.role->leads) return false;
    if (served_.serves(id) || suppliers_.serves(id)) return false;
    // An origin waits for the HAVE of each piece that it has shown.
    if (peer.rations) return peer.connection.native_handle() != nullptr && !peer.connection.is_interesting();
    // A peer without a piece may be waiting for the metadata.
    return pieces_of(id) > 0;
}

HaveBatches::Activity EqualSlots::activity_of(policy::PeerId id) const {
    const Peer& peer = peers_.at(id);
    if (peer.role && peer.role->imports) return {.imports_into = peer.role->zone};
    return {.is_idle = is_idle(id), .imports_into = std::nullopt};
}

void EqualSlots::begin(const policy::Layout& layout) {
    suppliers_.begin(layout);
    depth_.begin(layout);
    blocks_per_piece_ = layout.piece_size / policy::WantedPieces::kBlock;
}

policy::PeerId EqualSlots::add(const Connection& connection, std::uint8_t message_id) {
    const policy::PeerId peer = next_++;
    peers_.emplace(peer, Peer{connection, message_id});
    suppliers_.joined(peer, message_id != 0);
    if (message_id == 0) return peer;
    batches_.add(peer, connection);
    if (lt::tcp::socket* const socket = internals::tcp_socket(connection))
        limit_receive_buffer(socket->native_handle());
    return peer;
}

void EqualSlots::remove(policy::PeerId peer) {
    served_.left(peer);
    suppliers_.left(peer);
    batches_.remove(peer);
    peers_.erase(peer);
    act();
}

void EqualSlots::set_role(policy::PeerId peer, std::shared_ptr<const ZoneRole> role) {
    suppliers_.bar(peer, role->hidden);
    peers_.at(peer).role = std::move(role);
    answer();
}

bool EqualSlots::needs_slot(policy::PeerId id) const {
    const Peer& peer = peers_.at(id);
    return !peer.rations && !(peer.role && peer.role->hidden);
}

void EqualSlots::serve(policy::PeerId peer) {
    served_.joined(peer);
    served_.interested(peer, peers_.at(peer).connection.is_peer_interested());
    act();
}

void EqualSlots::heard(policy::PeerId peer, Message message) {
    peers_.at(peer).rations = false;
    switch (message) {
        case Message::kOffer:
            suppliers_.offered(peer);
            break;
        case Message::kRevoke:
            suppliers_.revoked(peer);
            break;
        case Message::kDecline:
            served_.declined(peer);
            break;
        case Message::kWant:
            served_.wants(peer);
            break;
        case Message::kStarve:
            served_.starves(peer);
            break;
    }
    act();
}

void EqualSlots::announced(policy::PeerId id, policy::PieceIndex piece) {
    Peer& peer = peers_.at(id);
    // libtorrent is about to say that it is interested, and the peer waits for that.
    const bool takes = peer.rations || (suppliers_.room() && !peer.connection.is_interesting());
    if (takes && suppliers_.wanted().wants(piece)) batches_.release(id);
    set_depth(id);
    peer.announcing = piece;
    served_.announced(id);
    suppliers_.announced(id, piece);
    answer();
    peer.announcing.reset();
}

void EqualSlots::set_depth(policy::PeerId id) {
    const Peer& peer = peers_.at(id);
    if (peer.message_id == 0) return;
    const auto by_rate = static_cast<std::uint32_t>(internals::request_depth(peer.connection));
    std::uint32_t blocks = depth_.blocks(by_rate, suppliers_.serving().size(), peers_.size());
    // An origin at a loopback address may be behind a tunnel, whose round trip is far longer than that to the
    // neighbours. Nobody else has the pieces that it offers.
    constexpr std::uint32_t kTunnelBlocks = 128;
    if (peer.rations && peer.connection.remote().address().is_loopback())
        blocks = std::max(blocks, kTunnelBlocks);
    // The leader's window limits the imports, and their round trip may be far longer too.
    if (peer.role && peer.role->hidden && !peer.role->shows_all && !peer.rations) blocks = UINT16_MAX;
    internals::set_request_depth(peer.connection, static_cast<int>(blocks));
}

void EqualSlots::asked(policy::PeerId peer, policy::PieceIndex piece, std::uint32_t start) {
    suppliers_.asked(peer, piece);
    depth_.asked({piece, start}, policy::TimePoint::clock::now());
    batches_.release(peer);
}

void EqualSlots::refused(policy::PeerId peer, policy::PieceIndex piece) {
    suppliers_.refused(peer, piece);
    answer();
}

void EqualSlots::received(policy::PeerId peer, policy::PieceIndex piece, std::uint32_t start) {
    suppliers_.received(peer, piece, start);
    batches_.turns().got_block();
    depth_.received({piece, start}, policy::TimePoint::clock::now());
    set_depth(peer);
    answer();
    // The last block of a piece: its HAVEs come next.
    if (suppliers_.wanted().lacks(piece) || suppliers_.wanted().complete()) return;
    if (!needs_slot(peer)) new_to_zone_.insert(piece);
    batches_.hold(std::bind_front(&EqualSlots::activity_of, this));
}

void EqualSlots::verified(policy::PieceIndex piece) {
    suppliers_.verified(piece);
    suppliers_.compare_with(median_pieces());
    served_.got_piece();
    // libtorrent asks them for more now, and its tick may have put its own depth back.
    for (const policy::PeerId supplier : suppliers_.serving()) set_depth(supplier);
    act();
    batches_.turns().got_piece();
    if (new_to_zone_.erase(piece) > 0) batches_.turns().piece_is_new_to_zone(blocks_per_piece_);
    if (suppliers_.wanted().complete()) batches_.turns().completed();
    send_haves();
}

void EqualSlots::tick() {
    served_.tick();
    suppliers_.tick();
    act();
    batches_.turns().tick();
    send_haves();
}

void EqualSlots::send_haves() {
    // A HAVE waits only for those of pieces that are on their way.
    if (!suppliers_.awaits_blocks() || suppliers_.wanted().complete()) batches_.turns().all_are_due();
    batches_.release_due();
}

void EqualSlots::act() {
    for (const auto& change : served_.take_changes())
        tell(change.peer, change.serve ? Message::kOffer : Message::kRevoke);
    answer();
}

void EqualSlots::answer() {
    for (const auto& [peer, need] : suppliers_.take_answers()) {
        switch (need) {
            case policy::Suppliers::Need::kNone:
                tell(peer, Message::kDecline);
                break;
            case policy::Suppliers::Need::kOne:
                tell(peer, Message::kWant);
                break;
            case policy::Suppliers::Need::kUrgent:
                tell(peer, Message::kStarve);
                break;
        }
    }
}

void EqualSlots::tell(policy::PeerId to, Message message) {
    const auto found = peers_.find(to);
    if (found == peers_.end()) return;
    Connection& connection = found->second.connection;
    if (connection.native_handle() == nullptr || connection.is_disconnecting()) return;
    SendHold one_packet(connection);
    one_packet.hold();
    send(connection, wire::slots(found->second.message_id, static_cast<std::uint8_t>(message)));
    if (message == Message::kRevoke) send(connection, wire::choke());
    if (message == Message::kOffer) unchoke(connection);
    one_packet.release();
    batches_.release(to);
}

}  // namespace shoal::client
