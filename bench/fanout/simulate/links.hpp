#pragma once

#include <cstdint>

#include "bench/fanout/simulate/event_queue.hpp"
#include "bench/fanout/simulate/scenario.hpp"

namespace shoal::simulate {

/// What the links and the network threads of a scenario can carry. Headers, ACKs, requests and HAVEs are a
/// part of every link's rate. A leecher's thread is assumed to send and receive at an even pace.
struct Links {
    explicit Links(const Scenario& scenario);

    std::uint32_t connections;   ///< of a leecher
    double payload_rate;         ///< of a leecher
    double origin_payload_rate;  ///< of an origin
    Time latency;
    Time queue_time;  ///< that a message waits for in a busy link's queue
    Time backlog;     ///< of a link in, above which nothing more is asked for
};

}  // namespace shoal::simulate
