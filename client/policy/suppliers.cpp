#include "client/policy/suppliers.hpp"

#include <algorithm>

namespace shoal::policy {
namespace {

/// The best supplier brought so many before others are compared with it.
constexpr std::uint32_t kComparedBlocks = 32;
constexpr std::uint32_t kMuchSlower = 4;
constexpr std::uint32_t kSlowInARow = 2;
/// libtorrent sends its requests only after it has read from all connections. A supplier that has none for
/// less than this many pieces may therefore be about to get more.
constexpr std::uint32_t kIdlePieces = 3;
/// A round trip takes less than so many HAVEs of all neighbours.
constexpr std::uint32_t kBegAgain = 20;

}  // namespace

void Suppliers::begin(const Layout& layout) {
    wanted_.begin(layout);
    forget_useful();
}

void Suppliers::joined(PeerId peer, bool equal) {
    peers_[peer].equal = equal;
}

void Suppliers::left(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    stop(peer, found->second);
    forget_asked(found->second);
    peers_.erase(found);
    look_for_more();
}

void Suppliers::bar(PeerId id, bool barred) {
    Peer& peer = peers_.at(id);
    if (std::exchange(peer.barred, barred) == barred) return;
    if (barred && peer.may_offer) decline(id, peer, 0);
    look_for_more();
}

bool Suppliers::awaits_blocks() const {
    return std::any_of(peers_.begin(), peers_.end(),
                       [](const auto& one) { return !one.second.asked.empty(); });
}

bool Suppliers::room() const {
    return serving_.size() < kEqualSlots + (behind_ ? 1 : 0);
}

bool Suppliers::wants(PeerId id, Peer& peer) {
    if (peer.barred || wanted_.complete()) return false;
    if (!peer.useful) {
        peer.useful.emplace();
        for (PieceIndex piece = 0; piece < wanted_.count(); ++piece) {
            if (wanted_.lacks(piece) && has_(id, piece)) peer.useful->push_back(piece);
        }
    }
    std::vector<PieceIndex>& useful = *peer.useful;
    for (std::size_t n = useful.size(); n-- > 0;) {
        if (wanted_.wants(useful[n]) && has_(id, useful[n])) return true;
        if (wanted_.lacks(useful[n])) continue;
        useful[n] = useful.back();
        useful.pop_back();
    }
    return false;
}

void Suppliers::answer(PeerId id, Peer& peer, Need need) {
    peer.may_offer = need != Need::kNone;
    answers_.push_back({id, need});
}

bool Suppliers::offered(PeerId id) {
    const auto found = peers_.find(id);
    if (found == peers_.end()) return false;
    Peer& peer = found->second;
    peer.mute = false;
    if (peer.serves) return true;
    if (!room() || !wants(id, peer)) {
        answer(id, peer, Need::kNone);
        return false;
    }
    peer.serves = peer.may_offer = true;
    peer.idle.reset();
    peer.blocks = peer.slow = 0;
    serving_.push_back(id);
    return true;
}

void Suppliers::stop(PeerId id, Peer& peer) {
    if (std::exchange(peer.serves, false)) serving_.erase(std::find(serving_.begin(), serving_.end(), id));
}

void Suppliers::decline(PeerId id, Peer& peer, int rests) {
    stop(id, peer);
    peer.rests = rests;
    answer(id, peer, Need::kNone);
}

void Suppliers::revoked(PeerId id) {
    const auto found = peers_.find(id);
    if (found == peers_.end() || !found->second.serves) return;
    stop(id, found->second);
    found->second.may_offer = false;
    look_for_more();
}

void Suppliers::announced(PeerId id, PieceIndex piece) {
    const auto found = peers_.find(id);
    if (found == peers_.end()) return;
    Peer& peer = found->second;
    peer.mute = false;
    // A peer may repeat a HAVE for ever.
    if (peer.useful && peer.useful->size() >= wanted_.count()) peer.useful.reset();
    if (peer.useful && wanted_.lacks(piece)) peer.useful->push_back(piece);
    if (peer.barred) return;
    if (peer.equal && !peer.may_offer && !peer.serves && peer.rests == 0 && wanted_.wants(piece) && room())
        answer(id, peer, Need::kOne);
    if (++heard_ >= kBegAgain) beg();
}

void Suppliers::announced_many(PeerId id) {
    if (const auto found = peers_.find(id); found != peers_.end()) found->second.useful.reset();
}

void Suppliers::failed(PieceIndex piece) {
    wanted_.failed(piece);
    forget_useful();
}

void Suppliers::forget_useful() {
    for (auto& [id, peer] : peers_) peer.useful.reset();
}

void Suppliers::compare_with(std::uint32_t median) {
    if (falling_behind_.update(wanted_.here(), median) && !room() && can_spare_one()) {
        decline(serving_.front(), peers_.at(serving_.front()), kSlowRest);
        look_for_more();
    }
    const bool behind = is_behind(wanted_.here(), median, behind_);
    if (std::exchange(behind_, behind) == behind) return;
    if (behind) return look_for_more();
    if (serving_.size() > kEqualSlots) decline(serving_.front(), peers_.at(serving_.front()), 0);
}

void Suppliers::asked(PeerId id, PieceIndex piece) {
    Peer& peer = peers_[id];
    if (peer.asked.empty()) peer.heard = patience_.now();
    ++peer.asked[piece];
    peer.idle.reset();
    wanted_.asked(piece);
}

void Suppliers::refused(PeerId id, PieceIndex piece) {
    Peer& peer = peers_[id];
    forget_block(peer, piece);
    look_for_rest(peer, piece);
}

void Suppliers::forget_block(Peer& peer, PieceIndex piece) {
    const auto found = peer.asked.find(piece);
    if (found == peer.asked.end()) return;  // it was forgotten
    if (--found->second == 0) peer.asked.erase(found);
    wanted_.refused(piece);
}

void Suppliers::look_for_rest(const Peer& peer, PieceIndex piece) {
    if (!peer.serves && wanted_.wants(piece)) look_for_more();
}

void Suppliers::received(PeerId id, PieceIndex piece, std::uint32_t start) {
    // Before this block: libtorrent asks for the next one after it.
    part();
    Peer& peer = peers_[id];
    forget_block(peer, piece);
    wanted_.received(piece, start);
    look_for_rest(peer, piece);
    ++peer.blocks;
    if (peer.equal) patience_.answered(peer.heard);
    peer.heard = patience_.now();
    if (!std::exchange(peer.missed, false)) return;
    peer.rests = 0;
    look_for_more();
}

void Suppliers::verified(PieceIndex piece) {
    wanted_.verified(piece);
    patience_.got_piece();
    part_from_silent();
    // On a fast link, two ticks are most of a transfer.
    if (++pieces_since_comparison_ < kSilentPieces / kSlowInARow || !can_spare_one()) return;
    const std::size_t before = serving_.size();
    part_from_slow();
    if (serving_.size() < before) look_for_more();
}

void Suppliers::part_from_silent() {
    bool changed = false;
    for (auto& [id, peer] : peers_) {
        if (peer.asked.empty()) continue;
        if (peer.serves && patience_.out_of_pieces(peer.heard)) {
            decline(id, peer, 1);
            changed = peer.missed = true;
        }
        // Not sooner: its blocks may yet come, and libtorrent asks nobody else for them before the end.
        if (peer.missed && patience_.pieces_since(peer.heard) >= kSilentPieces) {
            forget_asked(peer);
            changed = true;
        }
    }
    if (changed) look_for_more();
}

void Suppliers::part() {
    const std::size_t before = serving_.size();
    for (std::size_t n = serving_.size(); n-- > 0;) {
        const PeerId id = serving_[n];
        Peer& peer = peers_.at(id);
        if (!peer.asked.empty()) continue;
        if (!peer.idle) peer.idle = patience_.now();
        // What it has may be asked of a web seed, or is not wanted by libtorrent.
        const bool fruitless = patience_.pieces_since(*peer.idle) >= kIdlePieces;
        if (fruitless || !wants(id, peer)) decline(id, peer, fruitless ? 1 : 0);
    }
    if (serving_.size() < before) look_for_more();
}

void Suppliers::look_for_more() {
    if (!room()) return;
    if (serving_.empty()) recall_slow();
    for (auto& [id, peer] : peers_) {
        if (peer.equal && !peer.may_offer && !peer.serves && peer.rests == 0 && wants(id, peer))
            answer(id, peer, Need::kOne);
    }
    if (serving_.size() <= kEqualSlots / 2) beg();
}

void Suppliers::recall_slow() {
    const auto is_slow = [](const auto& one) { return one.second.rests > 1 && !one.second.missed; };
    if (std::ranges::none_of(peers_, is_slow)) return;
    for (auto& [id, peer] : peers_)
        if (peer.rests == 0 && wants(id, peer)) return;
    for (auto& one : peers_)
        if (is_slow(one)) one.second.rests = 0;
}

void Suppliers::beg() {
    heard_ = 0;
    if (!room()) return;
    std::pair<const PeerId, Peer>* next = nullptr;
    for (auto& one : peers_) {
        Peer& peer = one.second;
        if (!peer.equal || peer.serves || peer.rests > 0 || !wants(one.first, peer)) continue;
        if (next == nullptr ||
            std::pair(peer.mute, peer.begged) < std::pair(next->second.mute, next->second.begged))
            next = &one;
    }
    if (next == nullptr) return;
    ++next->second.begged;
    next->second.mute = true;
    answer(next->first, next->second, Need::kUrgent);
}

void Suppliers::forget_asked(Peer& peer) {
    for (const auto& [piece, blocks] : peer.asked) {
        for (std::uint32_t n = 0; n < blocks; ++n) wanted_.refused(piece);
    }
    peer.asked.clear();
}

bool Suppliers::can_spare_one() const {
    return std::ranges::count_if(peers_, [](const auto& one) { return one.second.rests == 0; }) >=
           std::ptrdiff_t{3} * kEqualSlots;
}

void Suppliers::part_from_slow() {
    std::uint32_t best = 0;
    for (const PeerId supplier : serving_) best = std::max(best, peers_.at(supplier).blocks);
    if (best < kComparedBlocks) return;
    pieces_since_comparison_ = 0;
    for (std::size_t n = serving_.size(); n-- > 0;) {
        Peer& peer = peers_.at(serving_[n]);
        peer.slow = kMuchSlower * std::exchange(peer.blocks, 0) < best ? peer.slow + 1 : 0;
        if (peer.slow >= kSlowInARow) decline(serving_[n], peer, kSlowRest);
    }
}

void Suppliers::tick() {
    patience_.tick();
    // Searching all pieces of all neighbours takes long. A host that nobody serves has time to make sure.
    if (wanted_.tick() || serving_.empty()) forget_useful();
    part_from_slow();
    for (auto& [id, peer] : peers_) {
        peer.rests = std::max(peer.rests - 1, 0);
        if (peer.asked.empty() || !patience_.out_of_time(peer.heard)) continue;
        // Others may bring it, once libtorrent gives it up too.
        forget_asked(peer);
        if (!peer.serves) continue;
        decline(id, peer, kSlowRest);
        peer.missed = true;
    }
    look_for_more();
}

bool Suppliers::serves(PeerId peer) const {
    const auto found = peers_.find(peer);
    return found != peers_.end() && found->second.serves;
}

}  // namespace shoal::policy
