#include "bench/fanout/simulate/links.hpp"

#include <algorithm>

#include "client/policy/leecher.hpp"

namespace shoal::simulate {
namespace {

// Ethernet, IPv4 and TCP with timestamps around each segment.
constexpr double kHeader = 14 + 20 + 32;
// An ACK waits so long for a second segment (Linux's delayed ACK), in seconds.
constexpr double kAckWaits = 0.04;
// A block's request: 17 bytes in a packet of its own.
constexpr double kRequest = 17 + kHeader;
constexpr double kBlock = 16 << 10;
constexpr double kHave = 9;
// Packets with HAVEs and words about slots that a host sends for each piece, where it has so many neighbours:
// idle ones are told of several pieces at once. Counted in a race of 40 hosts.
constexpr double kPacketsAPiece = 12;
// Packets of a host's few transfers that wait at it and in the switch ahead of a message; and how long at
// least, on fast links (Linux lets a connection queue a millisecond's worth).
constexpr double kPacketsAhead = 32;
constexpr double kQueued = 0.001;

/// As policy::UnchokeSlots has it once the uplink is busy.
double slots_of(const Scenario& scenario) {
    if (scenario.slots != 0) return scenario.slots;
    const policy::UnchokeSlots::Options adapting;
    return std::min<double>(adapting.most, adapting.fewest + scenario.rate / scenario.piece_size);
}

double queue_of(const Scenario& scenario) {
    if (scenario.queue != 0) return static_cast<double>(scenario.queue);
    return std::max(kPacketsAhead * scenario.mtu, kQueued * scenario.rate);
}

double segment_of(const Scenario& scenario) {
    return scenario.mtu - 52.0;
}

/// Bytes that a leecher's link carries each way beside a byte of payload.
double leecher_overhead(const Scenario& scenario, std::uint32_t connections) {
    const double segment = segment_of(scenario);
    const double share = std::min(1.0, slots_of(scenario) / connections);
    const double spacing = segment / (scenario.rate / (share * connections));
    const double acks = kHeader / segment / (2 * spacing > kAckWaits ? 1 : 2);
    // Each of those packets is acknowledged.
    const double packets = std::min<double>(connections, kPacketsAPiece);
    const double messages = (connections * kHave + packets * 2 * kHeader) / scenario.piece_size;
    return kHeader / segment + acks + kRequest / kBlock + messages;
}

/// `rate`, or less where a thread that needs `cost` seconds per GB cannot keep up with it.
double within_thread(double rate, double cost) {
    return cost > 0 ? std::min(rate, 1e9 / cost) : rate;
}

}  // namespace

Links::Links(const Scenario& scenario)
    : connections(std::min(scenario.connections, std::max(1U, scenario.hosts - 1))),
      // The origin sends one copy, and the leechers share the sending of the others.
      payload_rate(
          within_thread(scenario.rate / (1 + leecher_overhead(scenario, connections)),
                        scenario.receive_cost + scenario.send_cost * (scenario.hosts - 1) / scenario.hosts)),
      origin_payload_rate(within_thread((scenario.origin_rate > 0 ? scenario.origin_rate : scenario.rate) /
                                            (1 + kHeader / segment_of(scenario)),
                                        scenario.send_cost)),
      latency(to_time(scenario.latency)),
      queue_time(to_time(queue_of(scenario) / scenario.rate)),
      backlog(to_time(scenario.piece_size / payload_rate)) {}

}  // namespace shoal::simulate
