#include "bench/fanout/simulate/transfers.hpp"

#include <algorithm>
#include <utility>

#include "client/policy/suppliers.hpp"

namespace shoal::simulate {

bool Transfers::serves(HostId id) const {
    const Host& host = swarm_.hosts[id];
    return host.alive && host.has != 0 && !swarm_.rations(id) &&
           !(swarm_.is_origin(id) && swarm_.origins[id].gone);
}

bool Transfers::full(const Host& host) const {
    if (swarm_.scenario.incoming != 0 && host.incoming >= swarm_.scenario.incoming + (host.behind ? 1U : 0U))
        return true;
    return host.downlink_free > swarm_.now + swarm_.links.backlog;
}

void Transfers::begin(HostId from, HostId to, std::uint32_t piece, Time slot_since) {
    swarm_.map.take(to, piece);
    const bool is_import = !zones_.is_open(from, to) && !swarm_.rations(from);
    if (!is_import) ++swarm_.hosts[to].incoming;
    ++swarm_.wants[to];
    Uplink& up = swarm_.hosts[from].up;
    up.advance(swarm_.now);
    up.add(
        {0, swarm_.now, slot_since, to, piece, swarm_.bytes_of(piece), 0, is_import, swarm_.hosts[to].has});
    schedule(from);
    zones_.began(from, to, piece);
}

void Transfers::import_piece(HostId from, HostId to, std::uint32_t piece) {
    if (swarm_.hosts[from].alive && swarm_.hosts[to].alive && !swarm_.map.taken(to, piece))
        begin(from, to, piece, swarm_.now);
}

void Transfers::schedule(HostId id) {
    Uplink& up = swarm_.hosts[id].up;
    const Time next = up.next();
    // One that comes too early finds nothing done and looks again.
    if (next >= up.scheduled) return;
    up.scheduled = next;
    swarm_.queue.push(next, Event::Kind::kUplink, id);
}

bool Transfers::serve(HostId from, HostId to, Time slot_since) {
    Host& other = swarm_.hosts[to];
    if (swarm_.wants[to] == kNothing || !zones_.is_open(from, to)) return false;
    if (swarm_.hosts[from].up.serves(to) || is_declined(from, to)) return false;
    if (full(other)) {
        other.refused = true;
        return false;
    }
    const auto piece = swarm_.map.rarest(from, to, swarm_.random);
    if (piece) begin(from, to, *piece, slot_since);
    return piece.has_value();
}

template <typename Serve>
void Transfers::for_free_slots(HostId id, Serve serve_one) {
    const Host& host = swarm_.hosts[id];
    const auto degree = static_cast<std::uint32_t>(host.neighbours.size());
    const std::uint32_t first = swarm_.random.below(std::max(degree, 1U));
    needs_.clear();
    for (std::uint32_t n = 0; n < degree && host.up.used_slots() < host.slots; ++n) {
        const HostId to = host.neighbours[first + n < degree ? first + n : first + n - degree];
        if (swarm_.wants[to] == kNothing || !zones_.is_open(id, to)) continue;
        if (swarm_.scenario.neediest_first) {
            needs_.push_back({to, swarm_.wants[to]});
        } else {
            serve_one(to);
        }
    }
    // A few at a time: mostly the first one takes what there is.
    for (auto next = needs_.begin(); next != needs_.end() && host.up.used_slots() < host.slots; ++next) {
        std::iter_swap(next, std::min_element(next, needs_.end(),
                                              [](const Need& a, const Need& b) { return a.has < b.has; }));
        serve_one(next->host);
    }
}

void Transfers::fill_slots(HostId id) {
    Host& host = swarm_.hosts[id];
    if (host.sated || host.up.used_slots() >= host.slots || !serves(id)) return;
    for_free_slots(id, [&](HostId to) { serve(id, to, swarm_.now); });
    host.sated = host.up.used_slots() < host.slots;
}

void Transfers::offer_new(HostId id, std::uint32_t piece) {
    Host& host = swarm_.hosts[id];
    for_free_slots(id, [&](HostId to) {
        if (swarm_.map.taken(to, piece) || host.up.serves(to) || is_declined(id, to)) return;
        if (full(swarm_.hosts[to])) {
            swarm_.hosts[to].refused = true;
        } else {
            begin(id, to, piece, swarm_.now);
        }
    });
    if (host.up.used_slots() >= host.slots) host.sated = false;
}

void Transfers::pull(HostId id) {
    Host& host = swarm_.hosts[id];
    if (!host.alive || swarm_.complete(host)) return;
    host.refused = false;
    const auto degree = static_cast<std::uint32_t>(host.neighbours.size());
    const std::uint32_t first = swarm_.random.below(std::max(degree, 1U));
    for (std::uint32_t n = 0; n < degree; ++n) {
        if (full(host)) {
            host.refused = true;
            return;
        }
        const std::uint32_t place = first + n < degree ? first + n : first + n - degree;
        const HostId from = host.neighbours[place];
        if (swarm_.hosts[from].up.used_slots() < swarm_.hosts[from].slots && serves(from))
            serve(from, id, swarm_.now);
    }
}

void Transfers::lost(HostId to, std::uint32_t piece, bool is_import) {
    Host& host = swarm_.hosts[to];
    if (!is_import) --host.incoming;
    swarm_.map.give_up(to, piece);
    if (swarm_.wants[to] != kNothing) --swarm_.wants[to];
    for (const HostId other : host.neighbours) swarm_.hosts[other].sated = false;
    pull(to);
}

void Transfers::uplink_ready(HostId id, Time at) {
    Host& host = swarm_.hosts[id];
    if (at != host.up.scheduled) return;
    host.up.scheduled = Uplink::kNever;
    host.up.advance(swarm_.now);
    while (host.up.any_done()) {
        const Transfer done = host.up.take_done();
        sent(id, done);
        if (!serves(id)) continue;
        // libtorrent keeps a peer unchoked until the next round, whatever others would like.
        const bool keep = swarm_.now - done.slot_since < to_time(swarm_.scenario.unchoke_interval);
        if (keep && host.up.used_slots() < host.slots && serve(id, done.to, done.slot_since))
            std::ranges::find(host.up.going_on(), done.to, &Transfer::to)->pieces_then = done.pieces_then;
        fill_slots(id);
        if (!keep && host.up.used_slots() < host.slots) serve(id, done.to, swarm_.now);
    }
    schedule(id);
}

void Transfers::sent(HostId from, const Transfer& transfer) {
    Host& receiver = swarm_.hosts[transfer.to];
    const Time needs = to_time(transfer.bytes / swarm_.links.payload_rate);
    receiver.downlink_free = std::max(receiver.downlink_free, transfer.began) + needs;
    const Time arrives = std::max(swarm_.now, receiver.downlink_free);
    const Time checked = arrives + swarm_.links.latency +
                         to_time(swarm_.scenario.disk + transfer.bytes / swarm_.scenario.hash_rate);
    receiver.checked = std::max(receiver.checked, checked);
    // Of use to others when the HAVE and a request have found their way.
    const Time message = swarm_.message_time(transfer.to);
    swarm_.queue.push(checked + 2 * message, Event::Kind::kUsable, transfer.to, transfer.piece);
    if (receiver.met_origin && swarm_.released_at < 0 && swarm_.scenario.ration)
        swarm_.queue.push(checked + message, Event::Kind::kHeard, transfer.to, transfer.piece);
    if (!transfer.is_import) --receiver.incoming;
    zones_.arrived(from, transfer);
    if (swarm_.is_origin(from)) {
        const double copy = transfer.bytes / static_cast<double>(swarm_.scenario.size);
        swarm_.result.copies += copy;
        if (seen_count_ < swarm_.pieces) swarm_.result.copies_until_one += copy;
        origin_sent_(from, transfer);
    }
    if ((receiver.refused && !full(receiver)) || (receiver.incoming == 0 && !receiver.declined.empty()))
        pull(transfer.to);
}

void Transfers::usable(HostId id, std::uint32_t piece) {
    Host& host = swarm_.hosts[id];
    if (!host.alive || swarm_.map.has(id, piece)) return;
    swarm_.map.add(id, piece);
    ++host.has;
    if (!seen_outside_[piece]) {
        seen_outside_[piece] = true;
        ++seen_count_;
    }
    swarm_.result.haves += host.neighbours.size();
    for (const HostId other : host.neighbours) {
        if (swarm_.map.local() && !swarm_.is_origin(other) && zones_.is_open(id, other))
            swarm_.map.seen(other, piece);
    }
    zones_.verified(id, piece);
    replace_suppliers(id);
    if (swarm_.complete(host)) {
        host.done = host.checked;
        swarm_.wants[id] = kNothing;
        if (!host.slow) --swarm_.waiting;
        swarm_.announced(swarm_.now);
    } else if (host.refused && !full(host)) {
        pull(id);
    }
    if (host.up.used_slots() >= host.slots) {
        host.sated = false;
    } else if (host.sated) {
        offer_new(id, piece);
    } else {
        fill_slots(id);
    }
}

bool Transfers::is_declined(HostId from, HostId by) const {
    const Host& host = swarm_.hosts[by];
    const auto rests = [&](HostId other) {
        return std::ranges::any_of(
            host.declined, [&](const auto& one) { return one.first == other && swarm_.now < one.second; });
    };
    const auto is_alternative = [&](HostId other) {
        return !rests(other) && serves(other) && zones_.is_open(other, by) &&
               swarm_.map.rarest(other, by, swarm_.random);
    };
    return rests(from) && (host.incoming > 0 || std::ranges::any_of(host.neighbours, is_alternative));
}

void Transfers::replace_suppliers(HostId id) {
    Host& host = swarm_.hosts[id];
    if (swarm_.scenario.slow + swarm_.scenario.frozen == 0 || !host.alive || host.neighbours.empty()) return;
    std::vector<std::uint32_t> counts;
    for (const HostId other : host.neighbours) counts.push_back(swarm_.hosts[other].has);
    const auto median = counts.begin() + std::ssize(counts) / 2;
    std::ranges::nth_element(counts, median);
    host.behind = policy::Suppliers::is_behind(host.has, *median, host.behind);
    bool replaces_one = host.falling_behind.update(host.has, *median);
    for (const HostId from : host.neighbours) {
        Host& supplier = swarm_.hosts[from];
        if (supplier.alive && !supplier.slow) continue;
        const auto found = std::ranges::find(supplier.up.transfers(), id, &Transfer::to);
        if (found == supplier.up.transfers().end()) continue;
        const Transfer transfer = *found;
        const bool has_other_source = std::ranges::any_of(host.neighbours, [&](HostId other) {
            return other != from && serves(other) && zones_.is_open(other, id) &&
                   swarm_.map.has(other, transfer.piece);
        });
        const bool timed_out = !transfer.is_import && (has_other_source || !supplier.alive) &&
                               host.has - transfer.pieces_then >= policy::kSilentPieces;
        const bool is_silent =
            !supplier.alive && swarm_.now - transfer.began >= to_time(policy::Patience::kLeastSeconds);
        const bool ends_game = swarm_.wants[id] == swarm_.pieces && has_other_source;
        if (!timed_out && !is_silent && !ends_game &&
            (transfer.is_import || !std::exchange(replaces_one, false)))
            continue;
        supplier.up.advance(swarm_.now);
        supplier.up.drop([&](const Transfer& one) { return one.to == id && one.piece == transfer.piece; });
        host.declined.emplace_back(from,
                                   swarm_.now + to_time(supplier.alive ? policy::Suppliers::kSlowRest : 1));
        lost(id, transfer.piece, transfer.is_import);
        schedule(from);
        fill_slots(from);
    }
    // As with ServedPeers::starves(), it gets the slot of a peer that is well ahead.
    if (full(host) || host.has + policy::ServedPeers::kLead > *median) return;
    const HostId asked =
        host.neighbours[swarm_.random.below(static_cast<std::uint32_t>(host.neighbours.size()))];
    const Host& supplier = swarm_.hosts[asked];
    if (serves(asked) && supplier.up.used_slots() <= supplier.slots) serve(asked, id, swarm_.now);
}

void Transfers::sample_slots() {
    for (HostId id = swarm_.scenario.origins; id < swarm_.hosts.size(); ++id) {
        Host& host = swarm_.hosts[id];
        if (!host.alive || swarm_.complete(host)) continue;
        host.up.advance(swarm_.now);
        host.adaptive.sample((host.up.sent() - host.sampled) / swarm_.scenario.piece_size);
        host.sampled = host.up.sent();
        const std::uint32_t before = std::exchange(host.slots, host.adaptive.slots().value());
        if (host.slots > before) fill_slots(id);
    }
}

}  // namespace shoal::simulate
