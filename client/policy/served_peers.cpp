#include "client/policy/served_peers.hpp"

#include <algorithm>
#include <compare>
#include <utility>

namespace shoal::policy {
namespace {

/// A neighbour sends its HAVEs in batches, at least one for so many pieces if it has up to 50 neighbours.
constexpr std::uint32_t kQuietPieces = 12;

}  // namespace

void ServedPeers::left(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    if (found->second.served) --served_;
    peers_.erase(found);
}

void ServedPeers::interested(PeerId peer, bool now) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    found->second.interested = now;
    found->second.spoke = patience_.now();
    if (!now) found->second.awaited = false;
    if (!now && found->second.served) stop(peer, found->second);
}

void ServedPeers::stop(PeerId id, Peer& peer) {
    peer.declined = true;
    if (!std::exchange(peer.served, false)) return;
    --served_;
    changes_.push_back({id, false});
}

void ServedPeers::declined(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    answered(found->second);
    found->second.awaited = false;
    stop(peer, found->second);
}

void ServedPeers::wants(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    found->second.declined = false;
    found->second.spoke = patience_.now();
}

void ServedPeers::announced(PeerId peer) {
    if (const auto found = peers_.find(peer); found != peers_.end()) found->second.spoke = patience_.now();
}

void ServedPeers::starves(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    wants(peer);
    if (found->second.served || served_ < slots_) return;
    std::pair<std::uint32_t, PeerId> richest{};
    for (const auto& [id, one] : peers_) {
        if (one.served) richest = std::max(richest, {pieces_(id), id});
    }
    if (richest.first < pieces_(peer) + kLead) return;
    stop(richest.second, peers_.at(richest.second));
    give(peer, found->second);
}

void ServedPeers::give(PeerId id, Peer& peer) {
    peer.served = peer.awaited = true;
    peer.heard = patience_.now();
    ++served_;
    changes_.push_back({id, true});
}

void ServedPeers::asked(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found != peers_.end()) answered(found->second);
}

void ServedPeers::answered(Peer& peer) {
    if (peer.awaited) patience_.answered(peer.heard);
    peer.heard = peer.spoke = patience_.now();
}

void ServedPeers::got_piece() {
    patience_.got_piece();
    for (auto& [id, peer] : peers_) {
        if (peer.served && patience_.out_of_pieces(peer.heard)) stop(id, peer);
    }
}

void ServedPeers::tick() {
    patience_.tick();
    for (auto& [id, peer] : peers_) {
        if (peer.served && patience_.out_of_time(peer.heard)) stop(id, peer);
    }
}

std::vector<ServedPeers::Change> ServedPeers::take_changes() {
    if (served_ < slots_) {
        struct Waiting {
            bool silent;
            std::uint32_t pieces;
            std::uint64_t lot;
            PeerId id;
            auto operator<=>(const Waiting&) const = default;
        };
        std::vector<Waiting> waiting;
        for (const auto& [id, peer] : peers_) {
            if (!peer.served && !peer.declined && peer.interested)
                waiting.push_back(
                    {patience_.pieces_since(peer.spoke) >= kQuietPieces, pieces_(id), random_(), id});
        }
        std::sort(waiting.begin(), waiting.end());
        for (auto next = waiting.begin(); served_ < slots_ && next != waiting.end(); ++next)
            give(next->id, peers_.at(next->id));
    }
    return std::exchange(changes_, {});
}

bool ServedPeers::serves(PeerId peer) const {
    const auto found = peers_.find(peer);
    return found != peers_.end() && found->second.served;
}

}  // namespace shoal::policy
