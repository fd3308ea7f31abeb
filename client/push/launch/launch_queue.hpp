#pragma once

#include <cstddef>
#include <random>
#include <set>
#include <utility>
#include <vector>
#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// Returns how many launches an origin can have in progress. A login mostly waits, but its key exchange takes
/// up to a tenth of a second of processor time, and all of them must end well within the connect timeout.
std::size_t affordable_launches(std::size_t cores, std::uint64_t memory_bytes);
/// The same for this machine.
std::size_t affordable_launches();

/// Decides when each host is launched. Hosts are numbers, and all are due at first. It does no I/O.
class LaunchQueue {
  public:
    static constexpr int kMaxRetries = 5;

    LaunchQueue(std::size_t hosts, std::size_t parallel, std::uint32_t seed);

    /// Removes and returns the hosts to launch now, while `in_progress` others are starting.
    std::vector<std::size_t> take(std::size_t in_progress, Clock::time_point now);
    [[nodiscard]] bool empty() const { return due_.empty(); }
    void add(std::size_t host, Clock::time_point due) { due_.emplace(due, host); }
    /// For a host that is still due from the start.
    void remove(std::size_t host) { due_.erase({{}, host}); }
    /// Queues a host whose login was dropped, after a growing delay. Returns false after kMaxRetries.
    bool retry(std::size_t host, Clock::time_point now);

  private:
    std::set<std::pair<Clock::time_point, std::size_t>> due_;
    std::vector<int> retries_;
    std::size_t parallel_;
    std::minstd_rand random_;
};

}  // namespace shoal::client::push
