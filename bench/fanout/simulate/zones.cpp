#include "bench/fanout/simulate/zones.hpp"

#include <tuple>
#include <utility>

#include "client/policy/rendezvous.hpp"

namespace shoal::simulate {
namespace {

/// The policy keeps 0 for the host itself.
policy::PeerId peer_of(HostId id) {
    return id + 1;
}

}  // namespace

Zones::Zones(Swarm& swarm) : swarm_(swarm), released_(swarm.scenario.origins) {
    if (swarm.scenario.zones == 1) return;
    swarm.result.entered.resize(swarm.scenario.zones);
    for (HostId id = 0; id < swarm.hosts.size(); ++id) {
        const auto has = [&swarm, id](policy::PeerId peer, policy::PieceIndex piece) {
            if (peer == policy::kThisHost) return swarm.map.has(id, piece);
            return !swarm.rations(peer - 1) && swarm.map.has(peer - 1, piece);
        };
        members_.push_back(std::make_unique<policy::ZoneMember>(policy::mix_bits(peer_of(id)), has));
        members_.back()->begin(swarm.pieces, zone_of(id) + 1);
        members_.back()->set_complete(swarm.is_origin(id));
    }
}

std::uint32_t Zones::group_of(HostId origin, HostId host) const {
    return is_local(origin, host) ? policy::kOwnGroup : zone_of(host) + 1;
}

void Zones::connect(HostId one, HostId other) {
    if (members_.empty()) return;
    for (const auto& [mine, theirs] : {std::pair{one, other}, std::pair{other, one}}) {
        policy::ZoneMember& member = *members_[mine];
        if (is_local(mine, theirs)) {
            member.local_joined(peer_of(theirs), policy::mix_bits(peer_of(theirs)));
        } else {
            member.remote_joined(peer_of(theirs), zone_of(theirs) + 1, policy::mix_bits(peer_of(theirs)));
            if (swarm_.hosts[theirs].has > 0) member.imports().announced_many(peer_of(theirs));
        }
        act(mine);
    }
}

void Zones::joined(HostId id) {
    if (members_.empty()) return;
    members_[id]->settle();
    act(id);
}

void Zones::killed(HostId id) {
    if (members_.empty()) return;
    for (const HostId other : swarm_.hosts[id].neighbours) {
        members_[other]->left(peer_of(id), swarm_.time_point());
        act(other);
    }
}

void Zones::began(HostId from, HostId to, std::uint32_t piece) {
    if (is_local(from, to)) return;
    if (members_[to]->imports().requested(peer_of(from), piece)) act(to);
    if (!swarm_.rations(from)) return;
    members_[from]->grants().exported(piece);
    act(from);
}

void Zones::arrived(HostId from, const Transfer& transfer) {
    if (members_.empty()) return;
    if (!is_local(from, transfer.to))
        swarm_.result.entered[zone_of(transfer.to)] +=
            transfer.bytes / static_cast<double>(swarm_.scenario.size);
    // The first block of the piece came when the transfer began.
    if (swarm_.hosts[from].alive)
        members_[transfer.to]->received_block(peer_of(from),
                                              policy::TimePoint{} + std::chrono::nanoseconds(transfer.began));
}

void Zones::verified(HostId id, std::uint32_t piece) {
    if (members_.empty()) return;
    members_[id]->set_complete(swarm_.complete(swarm_.hosts[id]));
    members_[id]->verified(piece, swarm_.time_point());
    act(id);
    for (const HostId other : swarm_.hosts[id].neighbours) {
        policy::ZoneMember& member = *members_[other];
        // The rest would change nothing, and would take most of the simulation's time.
        if (!swarm_.hosts[other].alive || (is_local(id, other) && member.leader() != policy::kThisHost))
            continue;
        member.announced(peer_of(id), piece, swarm_.time_point());
        if (member.leader()) act(other);
    }
}

void Zones::released(HostId origin) {
    if (members_.empty() || released_[origin]) return;
    released_[origin] = true;
    members_[origin]->grants().forget_exports();
    for (const HostId other : swarm_.hosts[origin].neighbours) {
        if (is_local(origin, other) || !swarm_.hosts[other].alive) continue;
        members_[other]->imports().announced_many(peer_of(origin));
        act(other);
    }
}

void Zones::deliver(const Event& event) {
    const policy::ZoneMessage message = messages_[event.c];
    free_messages_.push_back(event.c);
    if (!swarm_.hosts[event.a].alive || !swarm_.hosts[event.b].alive) return;
    members_[event.b]->receive(peer_of(event.a), message, swarm_.time_point());
    act(event.b);
}

void Zones::tick() {
    for (HostId id = 0; id < members_.size(); ++id) {
        if (!swarm_.hosts[id].alive) continue;
        // No simulated source stalls, so there is none to disconnect.
        std::ignore = members_[id]->tick(swarm_.time_point(), swarm_.hosts[id].up.count() > 0);
        act(id);
    }
}

void Zones::act(HostId id) {
    if (!swarm_.hosts[id].alive) return;
    const Time delay = swarm_.links.latency + swarm_.links.queue_time;
    for (const auto& [peer, message] : members_[id]->decide(swarm_.time_point())) {
        if (message.kind == policy::ZoneMessage::Kind::kShowPiece) {
            // This message, the HAVE and the request.
            swarm_.queue.push(swarm_.now + 3 * delay, Event::Kind::kImport, peer - 1, id, message.piece);
            continue;
        }
        if (free_messages_.empty()) {
            free_messages_.push_back(static_cast<std::uint32_t>(messages_.size()));
            messages_.emplace_back();
        }
        messages_[free_messages_.back()] = message;
        swarm_.queue.push(swarm_.now + delay, Event::Kind::kZoneMessage, id, peer - 1, free_messages_.back());
        free_messages_.pop_back();
    }
}

}  // namespace shoal::simulate
