#include "client/swarm/policy/served_peers.hpp"

#include <algorithm>
#include <compare>
#include <utility>

namespace shoal::policy {
namespace {

constexpr int kIdleTicks = 3;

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
    if (found != peers_.end()) stop(peer, found->second);
}

void ServedPeers::wants(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found != peers_.end()) found->second.declined = false;
}

void ServedPeers::starves(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    found->second.declined = false;
    if (found->second.served || served_ < kEqualSlots) return;
    std::pair<std::uint32_t, PeerId> richest{};
    for (const auto& [id, one] : peers_) {
        if (one.served) richest = std::max(richest, {pieces_(id), id});
    }
    if (richest.first < pieces_(peer) + kLead) return;
    stop(richest.second, peers_.at(richest.second));
    give(peer, found->second);
}

void ServedPeers::give(PeerId id, Peer& peer) {
    peer.served = true;
    peer.idle_ticks = 0;
    peer.heard = got_;
    ++served_;
    changes_.push_back({id, true});
}

void ServedPeers::asked(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    found->second.idle_ticks = 0;
    found->second.heard = got_;
}

void ServedPeers::got_piece() {
    ++got_;
    for (auto& [id, peer] : peers_) {
        if (peer.served && got_ - peer.heard >= kSilentPieces) stop(id, peer);
    }
}

void ServedPeers::tick() {
    for (auto& [id, peer] : peers_) {
        if (peer.served && ++peer.idle_ticks >= kIdleTicks) stop(id, peer);
    }
}

std::vector<ServedPeers::Change> ServedPeers::take_changes() {
    if (served_ < kEqualSlots) {
        struct Waiting {
            std::uint32_t pieces;
            std::uint64_t lot;
            PeerId id;
            auto operator<=>(const Waiting&) const = default;
        };
        std::vector<Waiting> waiting;
        for (const auto& [id, peer] : peers_) {
            if (!peer.served && !peer.declined && peer.interested)
                waiting.push_back({pieces_(id), random_(), id});
        }
        std::sort(waiting.begin(), waiting.end());
        for (auto next = waiting.begin(); served_ < kEqualSlots && next != waiting.end(); ++next)
            give(next->id, peers_.at(next->id));
    }
    return std::exchange(changes_, {});
}

bool ServedPeers::serves(PeerId peer) const {
    const auto found = peers_.find(peer);
    return found != peers_.end() && found->second.served;
}

}  // namespace shoal::policy
