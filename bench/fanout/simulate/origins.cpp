#include "bench/fanout/simulate/origins.hpp"

#include <algorithm>

namespace shoal::simulate {

Origins::Origins(Swarm& swarm, Zones& zones, Transfers& transfers)
    : swarm_(swarm), zones_(zones), transfers_(transfers) {
    for (HostId origin = 0; origin < swarm_.scenario.origins; ++origin) {
        Host& host = swarm_.hosts[origin];
        host.alive = true;
        host.started = 0;
        host.done = 0;
        host.has = swarm_.pieces;
        host.up.set_rate(swarm_.links.origin_payload_rate, swarm_.links.payload_rate);
        for (std::uint32_t piece = 0; piece < swarm_.pieces; ++piece) swarm_.map.add(origin, piece);
        host.slots = swarm_.scenario.slots != 0 ? swarm_.scenario.slots : host.adaptive.slots().value();
        if (!swarm_.scenario.ration) continue;
        policy::RationOptions options;
        options.window = swarm_.scenario.window;
        if (swarm_.scenario.slots == policy::kEqualSlots) options.open_window = policy::kOpenWindow;
        swarm_.origins[origin].ration = std::make_unique<policy::Ration>(
            policy::Layout{swarm_.pieces, swarm_.scenario.piece_size, swarm_.bytes_of(swarm_.pieces - 1)},
            origin + 1, swarm_.random(), options);
    }
}

void Origins::act(HostId origin) {
    using What = policy::Ration::Action::What;
    policy::Ration& ration = *swarm_.origins[origin].ration;
    swarm_.result.largest_window = std::max(swarm_.result.largest_window, ration.status().window);
    for (const auto& action : ration.take_actions()) {
        // The HAVE there and the request back. What is choked and unchoked are standard peers: there are
        // none.
        if (action.what == What::kOffer)
            swarm_.queue.push(swarm_.now + swarm_.message_time(origin) + swarm_.message_time(action.peer),
                              Event::Kind::kOffered, origin, action.peer, action.piece);
        if (action.what == What::kWithdraw) withdraw(origin, action.peer, action.piece);
    }
    if (!ration.released() || swarm_.origins[origin].gone) return;
    const bool all = std::all_of(swarm_.origins.begin(), swarm_.origins.end(),
                                 [](const Origin& o) { return o.ration->released(); });
    if (all && swarm_.released_at < 0) swarm_.released_at = swarm_.now;
    if (swarm_.scenario.origin_leaves) {
        swarm_.origins[origin].gone = true;
    } else {
        zones_.released(origin);
        transfers_.fill_slots(origin);
    }
}

void Origins::withdraw(HostId origin, HostId from, std::uint32_t piece) {
    Host& host = swarm_.hosts[origin];
    host.up.advance(swarm_.now);
    const std::uint32_t before = host.up.count();
    host.up.drop([&](const Transfer& t) { return t.to == from && t.piece == piece; });
    if (host.up.count() == before) return;
    transfers_.lost(from, piece);
    transfers_.schedule(origin);
}

void Origins::offered(HostId origin, HostId to, std::uint32_t piece) {
    if (swarm_.origins[origin].gone || !swarm_.hosts[to].alive || swarm_.map.taken(to, piece)) return;
    if (swarm_.origins[origin].ration->request(to, piece, swarm_.time_point()) !=
        policy::Ration::Answer::kYes)
        return;
    transfers_.begin(origin, to, piece, swarm_.now);
}

void Origins::heard(HostId from, std::uint32_t piece) {
    if (!swarm_.hosts[from].alive) return;
    for (HostId origin = 0; origin < swarm_.scenario.origins; ++origin) {
        if (!swarm_.rations(origin)) continue;
        swarm_.origins[origin].ration->peer_has(from, piece, swarm_.time_point());
        act(origin);
    }
}

void Origins::report_progress(HostId origin) {
    Host& host = swarm_.hosts[origin];
    policy::Ration& ration = *swarm_.origins[origin].ration;
    host.up.advance(swarm_.now);
    for (Transfer& transfer : host.up.going_on()) {
        const std::uint32_t sent = host.up.sent_of(transfer);
        // The last byte is told when it has left.
        if (sent <= transfer.reported || sent >= transfer.bytes) continue;
        const std::uint32_t more = sent - transfer.reported;
        transfer.reported = sent;
        ration.sent(transfer.to, transfer.piece, more, swarm_.time_point());
    }
    ration.tick(swarm_.time_point());
    act(origin);
}

void Origins::sent(HostId origin, const Transfer& transfer) {
    policy::Ration* ration = swarm_.origins[origin].ration.get();
    if (ration == nullptr) return;
    ration->sent(transfer.to, transfer.piece, transfer.bytes - transfer.reported, swarm_.time_point());
    act(origin);
}

}  // namespace shoal::simulate
