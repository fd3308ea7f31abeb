#include "client/policy/zones/election.hpp"

#include <algorithm>
#include <utility>

namespace shoal::policy {

void Election::joined(PeerId peer, HostId host) {
    peers_[peer].host = host;
    unsent_ = true;
    list_responsive();
}

void Election::left(PeerId peer) {
    const bool was_leader = leader() == peer;
    peers_.erase(peer);
    list_responsive();
    // Two complete hosts close their connection although both stay.
    if (was_leader && !leader() && !complete_) start_term();
}

void Election::receive(PeerId peer, const Leadership& theirs) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    active_ = true;
    found->second.theirs = theirs;
    mark_responsive(found->second);
    if (theirs.rank() > current_.rank() ||
        (theirs.rank() == current_.rank() && theirs.heartbeat > current_.heartbeat))
        adopt(theirs);
}

void Election::saw_traffic(PeerId peer) {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return;
    mark_responsive(found->second);
    if (found->second.host == current_.host) ticks_without_heartbeat_ = 0;
}

void Election::slow_hosts_changed() {
    list_responsive();
    if (current_.host != 0 && slow_.contains(current_.host)) start_term();
}

void Election::mark_responsive(Peer& peer) {
    peer.owes_answer = false;
    if (std::exchange(peer.silent_ticks, 0) >= kPeerTimeout) list_responsive();
}

void Election::list_responsive() {
    responsive_.clear();
    for (const auto& [id, peer] : peers_)
        if (peer.silent_ticks < kPeerTimeout && !slow_.contains(peer.host)) responsive_.push_back(id);
}

void Election::adopt(const Leadership& leadership) {
    current_ = leadership;
    ticks_without_heartbeat_ = 0;
    unsent_ = true;
}

void Election::start_term() {
    adopt({.term = current_.term + 1});
}

void Election::update(bool candidate, bool complete) {
    complete_ = complete;
    if (!active_ || slow_.contains(self_)) return;
    if (current_.host == self_ && !complete && (current_.complete || !candidate)) start_term();
    // A host that has just joined first learns whether its zone has a leader.
    const auto has_answered = [this](PeerId peer) { return peers_.at(peer).theirs.has_value(); };
    const bool vacant = current_.host == 0 && candidate && std::ranges::all_of(responsive_, has_answered);
    if (complete ? !current_.complete : vacant) adopt({current_.term, complete, self_, 0, true});
}

void Election::tick(bool busy) {
    for (auto& [id, peer] : peers_)
        if (peer.owes_answer) peer.silent_ticks = std::min(peer.silent_ticks + 1, kPeerTimeout);
    if (current_.host == self_) {
        adopt({current_.term, current_.complete, self_, current_.heartbeat + 1, busy});
    } else if (current_.host != 0 && ++ticks_without_heartbeat_ >= kLeaderTimeout) {
        // The next leader need not wait for this one's answer.
        if (const auto lost = leader()) peers_.at(*lost).silent_ticks = kPeerTimeout;
        start_term();
    }
    list_responsive();
}

void Election::send(ZoneOutbox& outbox) {
    if (!active_ || !std::exchange(unsent_, false)) return;
    for (auto& [id, peer] : peers_) {
        if (std::exchange(peer.sent, current_) == current_) continue;
        peer.owes_answer = peer.theirs != current_;
        outbox.push_back({id, {.kind = ZoneMessage::Kind::kLeader, .leadership = current_}});
    }
}

std::optional<PeerId> Election::leader() const {
    if (current_.host == self_) return kThisHost;
    for (const auto& [id, peer] : peers_)
        if (current_.host != 0 && peer.host == current_.host) return id;
    return std::nullopt;
}

bool Election::is_confirmed() const {
    return std::ranges::all_of(responsive_, [this](PeerId id) {
        const std::optional<Leadership>& theirs = peers_.at(id).theirs;
        return theirs && theirs->rank() == current_.rank();
    });
}

}  // namespace shoal::policy
