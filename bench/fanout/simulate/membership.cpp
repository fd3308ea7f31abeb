#include "bench/fanout/simulate/membership.hpp"

#include <algorithm>
#include <iterator>

namespace shoal::simulate {

Membership::Membership(Swarm& swarm, Zones& zones, Transfers& transfers, Origins& origins)
    : swarm_(swarm), zones_(zones), transfers_(transfers), origins_(origins) {
    const Scenario& scenario = swarm.scenario;
    const std::uint32_t first_late = scenario.origins + scenario.hosts - scenario.late;
    for (HostId id = scenario.origins; id < swarm_.hosts.size(); ++id) {
        swarm_.hosts[id].late = id >= first_late;
        swarm_.hosts[id].up.set_rate(swarm_.links.payload_rate, swarm_.links.payload_rate);
        const double at =
            swarm_.hosts[id].late ? scenario.late_at : scenario.start_spread * swarm_.random.part();
        swarm_.queue.push(to_time(at), Event::Kind::kLaunch, id);
    }
    HostId next = scenario.origins;
    for (std::uint32_t n = 0; n < scenario.killed + scenario.frozen; ++n, ++next) {
        swarm_.hosts[next].freezes = n >= scenario.killed;
        swarm_.queue.push(to_time(scenario.kill_at), Event::Kind::kKill, next);
    }
    for (std::uint32_t n = 0; n < scenario.slow; ++n, ++next) {
        swarm_.hosts[next].slow = true;
        swarm_.hosts[next].up.set_rate(swarm_.links.payload_rate / 10, swarm_.links.payload_rate);
    }
    swarm_.waiting -= scenario.slow;
}

void Membership::launch(HostId id) {
    swarm_.hosts[id].started = swarm_.now;
    tracker_free_ = std::max(swarm_.now, tracker_free_) + to_time(1 / swarm_.scenario.tracker_rate);
    swarm_.announced(tracker_free_);
    swarm_.result.last_joined = std::max(swarm_.result.last_joined, to_seconds(tracker_free_));
    // Connecting and announcing are a round trip each, dialling and the handshakes two more.
    swarm_.queue.push(tracker_free_ + to_time(8 * swarm_.scenario.latency), Event::Kind::kJoin, id);
}

void Membership::connect(HostId one, HostId other) {
    zones_.connect(one, other);
    for (const auto& [mine, theirs] : {std::pair{one, other}, std::pair{other, one}}) {
        swarm_.hosts[mine].neighbours.push_back(theirs);
        swarm_.hosts[mine].sated = false;
        if (!swarm_.map.local() || swarm_.is_origin(mine) || swarm_.is_origin(theirs) ||
            swarm_.hosts[theirs].has == 0 || !zones_.is_open(theirs, mine))
            continue;
        for (std::uint32_t piece = 0; piece < swarm_.pieces; ++piece) {
            if (swarm_.map.has(theirs, piece)) swarm_.map.seen(mine, piece);
        }
    }
}

void Membership::dial(HostId id) {
    const auto& mine = swarm_.hosts[id].neighbours;
    if (swarm_.scenario.hosts - 1 <= swarm_.links.connections) {
        for (const HostId other : joined_) connect(id, other);
        return;
    }
    // Half of its connections: who takes all that it may for itself leaves no room for those that come later.
    const std::uint32_t wanted = std::min<std::uint32_t>((swarm_.links.connections + 1) / 2,
                                                         static_cast<std::uint32_t>(joined_.size()));
    std::vector<HostId> local;
    if (swarm_.scenario.zones > 1)
        std::ranges::copy_if(joined_, std::back_inserter(local),
                             [&](HostId other) { return zones_.is_local(id, other); });
    while (!local.empty() && 10 * mine.size() < 6ULL * wanted) {
        std::swap(local.back(), local[swarm_.random.below(static_cast<std::uint32_t>(local.size()))]);
        if (swarm_.hosts[local.back()].alive) connect(id, local.back());
        local.pop_back();
    }
    for (std::uint32_t tries = 0; mine.size() < wanted && tries < 4 * wanted + 20; ++tries) {
        const HostId other = joined_[swarm_.random.below(static_cast<std::uint32_t>(joined_.size()))];
        if (!swarm_.hosts[other].alive ||
            swarm_.hosts[other].neighbours.size() >= 4ULL * swarm_.links.connections)
            continue;
        if (std::find(mine.begin(), mine.end(), other) == mine.end()) connect(id, other);
    }
}

void Membership::meet_origins(HostId id) {
    std::vector<HostId> met;
    for (HostId origin = 0; origin < swarm_.scenario.origins; ++origin) {
        if (swarm_.origins[origin].gone ||
            swarm_.hosts[origin].neighbours.size() >= swarm_.scenario.origin_connections)
            continue;
        connect(id, origin);
        swarm_.hosts[id].met_origin = true;
        met.push_back(origin);
    }
    for (const HostId origin : met) {
        if (swarm_.origins[origin].ration == nullptr) continue;
        policy::Ration& ration = *swarm_.origins[origin].ration;
        ration.peer_joined(id, policy::Ration::Kind::kShoal, zones_.group_of(origin, id),
                           swarm_.time_point());
        std::vector<policy::OriginId> others;
        for (const HostId other : met) {
            if (other != origin) others.push_back(other + 1);
        }
        ration.origins_reported(id, std::move(others), swarm_.time_point());
        origins_.act(origin);
    }
}

void Membership::join(HostId id) {
    Host& host = swarm_.hosts[id];
    host.alive = true;
    swarm_.wants[id] = 0;
    host.slots = swarm_.scenario.slots != 0 ? swarm_.scenario.slots : host.adaptive.slots().value();
    dial(id);
    meet_origins(id);
    joined_.push_back(id);
    zones_.joined(id);
    transfers_.pull(id);
}

void Membership::kill(HostId id) {
    Host& host = swarm_.hosts[id];
    if (!host.alive) return;
    if (!swarm_.complete(host)) --swarm_.waiting;
    host.alive = false;
    swarm_.wants[id] = kNothing;
    if (host.freezes) {
        host.up.advance(swarm_.now);
        return host.up.set_rate(1, 1);
    }
    zones_.killed(id);
    for (const HostId other : host.neighbours) {
        Uplink& up = swarm_.hosts[other].up;
        if (!up.serves(id)) continue;
        up.advance(swarm_.now);
        up.drop([&](const Transfer& t) { return t.to == id; });
        transfers_.schedule(other);
        swarm_.hosts[other].sated = false;
        transfers_.fill_slots(other);
    }
    const std::vector<Transfer> broken = host.up.transfers();
    host.up.drop([](const Transfer&) { return true; });
    for (const Transfer& transfer : broken) {
        transfers_.lost(transfer.to, transfer.piece, transfer.is_import);
    }
    for (HostId origin = 0; origin < swarm_.scenario.origins; ++origin) {
        if (swarm_.origins[origin].ration == nullptr) continue;
        swarm_.origins[origin].ration->peer_left(id, swarm_.time_point());
        origins_.act(origin);
    }
}

}  // namespace shoal::simulate
