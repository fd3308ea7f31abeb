#pragma once

#include <cstdint>
#include <vector>

#include "client/policy/served_peers.hpp"

namespace shoal::simulate {

/// One fan-out: sizes in bytes, rates in bytes a second, times in seconds. The defaults are what the client's
/// session does.
struct Scenario {
    std::uint32_t hosts = 20;
    std::uint32_t origins = 1;
    std::uint32_t zones = 1;  ///< the hosts are assigned to them in turn, the origins first
    std::uint64_t size = 64 << 20;
    std::uint32_t piece_size = 64 << 10;
    double rate = 2.5e6;      ///< of every leecher's link, each way
    double origin_rate = 0;   ///< of an origin's; 0: as the others
    double latency = 0.0001;  ///< one way
    std::uint64_t queue = 0;  ///< what waits ahead of a message; 0: 32 packets, or 1 ms of the link
    std::uint32_t mtu = 1500;
    double hash_rate = 1e9;  ///< of one piece at one host, from its last byte until its HAVE
    double disk = 0.001;     ///< and the disk's part of that
    /// Processor seconds per GB on a network thread; 0: the thread is no limit.
    double receive_cost = 0;
    double send_cost = 0;
    std::uint32_t network_threads = 1;  ///< each has a swarm of its own, with every Nth piece

    std::uint32_t connections = 28;  ///< a leecher's, half of them dialled by itself
    std::uint32_t origin_connections = 60;
    /// Of a leecher and of a released origin; 0: the policy adapts the leechers', as in the profile wan.
    std::uint32_t slots = policy::kEqualSlots;
    bool neediest_first = false;                   ///< slots go to the peers with the fewest pieces
    double unchoke_interval = 3;                   ///< a slot goes to another peer after so long
    std::uint32_t incoming = policy::kEqualSlots;  ///< pieces that a leecher downloads at once; 0: any number
    std::uint32_t window = 0;    ///< pieces an origin hands out at once; 0: the policy adapts it
    bool ration = true;          ///< false: a plain seed, as a standard client's
    bool origin_leaves = false;  ///< when its ration is released

    double start_spread = 0.05;    ///< hosts start within this time
    double tracker_rate = 50'000;  ///< announces that the tracker answers a second
    double interval = 30;          ///< between a host's announces
    std::uint32_t killed = 0;      ///< leechers that die at kill_at
    double kill_at = 0;
    std::uint32_t slow = 0;    ///< leechers with a tenth of the upload rate
    std::uint32_t frozen = 0;  ///< leechers that stop at kill_at, and close no connection
    std::uint32_t late = 0;    ///< leechers that join at late_at
    double late_at = 0;
    double give_up = 1e5;  ///< simulated seconds
    std::uint64_t seed = 1;

    [[nodiscard]] std::uint32_t pieces() const {
        return static_cast<std::uint32_t>((size + piece_size - 1) / piece_size);
    }
    [[nodiscard]] double one_copy_bound() const {
        return static_cast<double>(size) / (origin_rate > 0 && origin_rate < rate ? origin_rate : rate);
    }
};

struct Outcome {
    /// Seconds since the start, of the hosts that were there from the start, sorted.
    std::vector<double> finished;
    std::vector<double> late_finished;  ///< seconds since their own start, sorted
    std::uint32_t unfinished = 0;       ///< alive and not complete
    double released_at = -1;            ///< -1: never, or a plain seed
    double copies_until_one = 0;        ///< sent by all origins until every piece was at some leecher
    double copies = 0;
    std::vector<double> entered;  ///< copies, by zone; empty with one zone
    std::uint32_t largest_window = 0;
    std::uint32_t taken_back = 0;
    std::uint64_t haves = 0;  ///< messages sent by leechers
    double connections = 0;   ///< of a leecher, on average
    std::uint64_t announces = 0;
    std::uint32_t announces_peak = 0;  ///< answered in the busiest second
    double last_joined = 0;            ///< seconds until the tracker had answered the last first announce
    std::uint64_t events = 0;
    double uplink_busy =
        0;  ///< share of the leechers' links that carried payload, until the last one finished
};

/// Throws Error (usage) where the scenario is none.
void check(const Scenario& scenario);

Outcome run(const Scenario& scenario);

}  // namespace shoal::simulate
