#pragma once

#include <cstddef>
#include <map>
#include <random>
#include <set>
#include <utility>
#include <vector>
#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// How many launches may be in progress.
struct LaunchLimits {
    std::size_t always = 0;
    std::size_t if_idle = 0;  ///< while those leave a processor idle

    /// The default. A key exchange takes up to 0.2 s of processor time, and all that share the processors
    /// must end well within the connect timeout.
    static LaunchLimits for_machine(std::size_t cores, std::uint64_t memory_bytes);
};

/// Decides when each host is launched. Hosts are numbers, and all are due at first. It does no I/O.
class LaunchQueue {
  public:
    static constexpr int kMaxRetries = 5;

    LaunchQueue(std::size_t hosts, LaunchLimits limits, std::uint32_t seed);

    /// Removes and returns the hosts to launch now, while `in_progress` others are starting.
    /// @param idle  the origin has an idle processor
    std::vector<std::size_t> take(std::size_t in_progress, Clock::time_point now, bool idle = false);
    [[nodiscard]] bool empty() const { return due_.empty(); }
    void add(std::size_t host, Clock::time_point due) { due_.emplace(due, host); }
    /// For a host that is still due from the start.
    void remove(std::size_t host) { due_.erase({{}, host}); }
    /// Queues a host whose login was dropped, after a growing delay. Returns false after kMaxRetries.
    bool retry(std::size_t host, Clock::time_point now);
    /// Queues a host whose name could not be resolved for the moment. Returns false once `timeout` has passed
    /// since both its first such launch and the last login of any host.
    bool retry_lookup(std::size_t host, Clock::time_point launched, Clock::duration timeout,
                      Clock::time_point now);
    void note_login(Clock::time_point now) { last_login_ = now; }

  private:
    std::set<std::pair<Clock::time_point, std::size_t>> due_;
    std::vector<int> retries_;
    std::map<std::size_t, Clock::time_point> unresolved_since_;
    Clock::time_point last_login_{};
    LaunchLimits limits_;
    std::minstd_rand random_;
};

}  // namespace shoal::client::push
