#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "bench/fanout/simulate/event_queue.hpp"
#include "bench/fanout/simulate/links.hpp"
#include "bench/fanout/simulate/piece_map.hpp"
#include "bench/fanout/simulate/random.hpp"
#include "bench/fanout/simulate/scenario.hpp"
#include "bench/fanout/simulate/uplink.hpp"
#include "client/policy/falling_behind.hpp"
#include "client/policy/leecher.hpp"
#include "client/policy/ration.hpp"

namespace shoal::simulate {

using HostId = std::uint32_t;
constexpr std::uint32_t kNothing = 0xffffffff;

struct Host {
    Uplink up;
    std::vector<HostId> neighbours;
    Time downlink_free = 0;
    std::uint32_t has = 0;
    std::uint32_t incoming = 0;  ///< transfers
    std::uint32_t slots = 0;
    bool alive = false;
    bool late = false;
    bool slow = false;  ///< its own time does not count
    policy::FallingBehind falling_behind;
    bool behind = false;                            ///< its neighbours, so that it takes one more supplier
    bool freezes = false;                           ///< instead of dying
    std::vector<std::pair<HostId, Time>> declined;  ///< slow suppliers, and until when
    /// No neighbour wants anything of it; a new piece or a new neighbour changes that.
    bool sated = false;
    /// It was full when it was to be served: it asks by itself once it is not.
    bool refused = false;
    Time started = -1;
    Time done = -1;
    Time checked = 0;  ///< when the last piece that it was sent is
    bool met_origin = false;
    double sampled = 0;  ///< bytes sent by the last sample
    policy::UnchokeSlots adaptive;
};

struct Origin {
    std::unique_ptr<policy::Ration> ration;
    bool gone = false;
};

/// The state of one simulated swarm, which Transfers, Origins and Membership change. The origins are the
/// first hosts.
struct Swarm {
    /// Buckets of the event queue in which one piece leaves each of its links.
    static constexpr double kBucketsAPiece = 200;

    [[nodiscard]] bool is_origin(HostId host) const { return host < scenario.origins; }
    [[nodiscard]] bool rations(HostId host) const {
        return is_origin(host) && origins[host].ration != nullptr && !origins[host].ration->released();
    }
    [[nodiscard]] bool complete(const Host& host) const { return host.has == pieces; }
    /// Until a short message of it is at a peer.
    [[nodiscard]] Time message_time(HostId from) const {
        return links.latency + (hosts[from].up.count() != 0 ? links.queue_time : 0);
    }
    [[nodiscard]] std::uint32_t bytes_of(std::uint32_t piece) const {
        const std::uint64_t begins = std::uint64_t{piece} * scenario.piece_size;
        return static_cast<std::uint32_t>(
            std::min<std::uint64_t>(scenario.piece_size, scenario.size - begins));
    }
    [[nodiscard]] policy::TimePoint time_point() const {
        return policy::TimePoint{} + std::chrono::nanoseconds(now);
    }
    void announced(Time at) {
        const auto second = static_cast<std::size_t>(at / to_time(1));
        if (announces.size() <= second) announces.resize(second + 1);
        result.announces_peak = std::max(result.announces_peak, ++announces[second]);
        ++result.announces;
    }

    Scenario scenario;
    std::uint32_t pieces = scenario.pieces();
    Links links{scenario};
    Random random{scenario.seed};
    std::vector<Host> hosts = std::vector<Host>(scenario.hosts + scenario.origins);
    std::vector<Origin> origins = std::vector<Origin>(scenario.origins);
    PieceMap map{scenario.hosts + scenario.origins, pieces};
    EventQueue queue{
        std::max<Time>(to_time(scenario.piece_size / scenario.rate * kBucketsAPiece / scenario.hosts), 1000)};
    Time now = 0;
    /// Pieces that a host has or is being sent; kNothing where it is not there or has them all.
    std::vector<std::uint32_t> wants = std::vector<std::uint32_t>(hosts.size(), kNothing);
    std::vector<std::uint32_t> announces{};  ///< in each second
    std::uint32_t waiting = scenario.hosts;  ///< leechers that are or will be there and are not complete
    Time released_at = -1;
    Outcome result{};
};

}  // namespace shoal::simulate
