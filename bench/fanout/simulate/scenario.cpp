#include "bench/fanout/simulate/scenario.hpp"

#include <algorithm>

#include "bench/fanout/simulate/membership.hpp"
#include "bench/fanout/simulate/origins.hpp"
#include "bench/fanout/simulate/swarm.hpp"
#include "bench/fanout/simulate/transfers.hpp"
#include "common/base/error.hpp"

namespace shoal::simulate {
namespace {

Outcome outcome_of(Swarm& swarm) {
    double sent = 0;
    std::uint64_t connections = 0;
    for (HostId id = swarm.scenario.origins; id < swarm.hosts.size(); ++id) {
        Host& host = swarm.hosts[id];
        host.up.advance(swarm.now);
        sent += host.up.sent();
        connections += host.neighbours.size();
        if (host.started >= 0) {
            const Time interval = to_time(swarm.scenario.interval);
            for (Time at = host.started + interval; at < swarm.now && host.alive; at += interval)
                swarm.announced(at);
        }
        if (!host.alive || host.slow || !swarm.complete(host)) continue;
        const Time since = host.late ? host.done - host.started : host.done;
        (host.late ? swarm.result.late_finished : swarm.result.finished).push_back(to_seconds(since));
    }
    std::sort(swarm.result.finished.begin(), swarm.result.finished.end());
    std::sort(swarm.result.late_finished.begin(), swarm.result.late_finished.end());
    const double capacity =
        swarm.links.payload_rate * to_seconds(std::max<Time>(swarm.now, 1)) * swarm.scenario.hosts;
    swarm.result.uplink_busy = sent / capacity;
    swarm.result.connections = static_cast<double>(connections) / swarm.scenario.hosts;
    swarm.result.unfinished = swarm.waiting;
    swarm.result.events = swarm.queue.made();
    swarm.result.released_at = swarm.released_at < 0 ? -1 : to_seconds(swarm.released_at);
    for (const Origin& origin : swarm.origins) {
        if (origin.ration != nullptr) swarm.result.taken_back += origin.ration->status().taken_back;
    }
    return swarm.result;
}

/// The event loop of one swarm.
class Simulation {
  public:
    explicit Simulation(const Scenario& scenario) : swarm_{scenario} {}

    Outcome run() {
        swarm_.queue.push(0, Event::Kind::kTick, 0);
        while (!swarm_.queue.empty() && swarm_.waiting != 0 &&
               swarm_.now < to_time(swarm_.scenario.give_up)) {
            const Event event = swarm_.queue.pop();
            swarm_.now = event.at;
            handle(event);
        }
        return outcome_of(swarm_);
    }

  private:
    void handle(const Event& event) {
        switch (event.kind) {
            case Event::Kind::kLaunch:
                return membership_.launch(event.a);
            case Event::Kind::kJoin:
                return membership_.join(event.a);
            case Event::Kind::kKill:
                return membership_.kill(event.a);
            case Event::Kind::kUplink:
                return transfers_.uplink_ready(event.a, event.at);
            case Event::Kind::kUsable:
                return transfers_.usable(event.a, event.b);
            case Event::Kind::kHeard:
                return origins_.heard(event.a, event.b);
            case Event::Kind::kOffered:
                return origins_.offered(event.a, event.b, event.c);
            case Event::Kind::kTick:
                return tick();
            case Event::Kind::kZoneMessage:
                return zones_.deliver(event);
            case Event::Kind::kImport:
                return transfers_.import_piece(event.a, event.b, event.c);
        }
    }

    void tick() {
        constexpr double kSeconds = 0.25;
        for (HostId origin = 0; origin < swarm_.scenario.origins; ++origin) {
            if (swarm_.rations(origin)) origins_.report_progress(origin);
        }
        if (++ticks_ % 4 == 0) {
            zones_.tick();
            for (HostId id = swarm_.scenario.origins; id < swarm_.hosts.size(); ++id)
                transfers_.replace_suppliers(id);
            if (swarm_.scenario.slots == 0) transfers_.sample_slots();
        }
        swarm_.queue.push(swarm_.now + to_time(kSeconds), Event::Kind::kTick, 0);
    }

    Swarm swarm_;
    Zones zones_{swarm_};
    Transfers transfers_{
        swarm_, zones_, [this](HostId origin, const Transfer& transfer) { origins_.sent(origin, transfer); }};
    Origins origins_{swarm_, zones_, transfers_};
    Membership membership_{swarm_, zones_, transfers_, origins_};
    std::uint32_t ticks_ = 0;
};

/// The swarm of one of `threads` network threads: every Nth piece, over an equal and fixed share of each
/// link.
Scenario share_of(const Scenario& whole, std::uint32_t thread, std::uint32_t threads) {
    Scenario share = whole;
    share.size = 0;
    for (std::uint64_t piece = thread; piece < whole.pieces(); piece += threads)
        share.size += std::min<std::uint64_t>(whole.piece_size, whole.size - piece * whole.piece_size);
    share.rate /= threads;
    share.origin_rate /= threads;
    share.queue = (whole.queue + threads - 1) / threads;
    share.seed += std::uint64_t{thread} << 32;
    return share;
}

/// A host is complete when its last swarm is. Hosts are matched by rank, which is exact for the slowest.
void keep_later(std::vector<double>& times, const std::vector<double>& others) {
    times.resize(std::min(times.size(), others.size()));
    for (std::size_t rank = 0; rank < times.size(); ++rank) times[rank] = std::max(times[rank], others[rank]);
}

}  // namespace

void check(const Scenario& scenario) {
    const auto refuse = [](const char* what, const char* why, const char* remedy) {
        throw Error(ExitCode::kUsage, what, why, remedy);
    };
    if (scenario.rate <= 0) refuse("--rate", "a link without a limit takes no time", "name a rate");
    if (scenario.size == 0) refuse("--size", "there is nothing to bring anywhere", "name a size");
    if (scenario.piece_size == 0 || scenario.size / std::max(scenario.piece_size, 1U) > 1'000'000)
        refuse("--piece-size", "more than a million pieces", "choose larger pieces");
    if (scenario.hash_rate <= 0) refuse("--hash-rate", "it must be above 0", "name a rate");
    if (scenario.killed + scenario.late + scenario.slow + scenario.frozen > scenario.hosts)
        refuse(scenario.slow + scenario.frozen > 0 ? "--slow and --freeze" : "--kill and --late",
               "more hosts than there are", "raise --hosts");
}

Outcome run(const Scenario& scenario) {
    const std::uint32_t threads = std::min(scenario.network_threads, scenario.pieces());
    // The tracker sees a host once. Its figures, and the ratios, are those of the first swarm.
    Outcome all = Simulation(share_of(scenario, 0, threads)).run();
    for (std::uint32_t thread = 1; thread < threads; ++thread) {
        const Outcome one = Simulation(share_of(scenario, thread, threads)).run();
        keep_later(all.finished, one.finished);
        keep_later(all.late_finished, one.late_finished);
        all.unfinished = std::max(all.unfinished, one.unfinished);
        all.released_at = std::max(all.released_at, one.released_at);
        for (std::size_t zone = 0; zone < all.entered.size(); ++zone)
            all.entered[zone] += (one.entered[zone] - all.entered[zone]) / (thread + 1);
        all.taken_back += one.taken_back;
        all.haves += one.haves;
        all.connections += one.connections;
        all.events += one.events;
    }
    return all;
}

}  // namespace shoal::simulate
