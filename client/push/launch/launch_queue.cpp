#include "client/push/launch/launch_queue.hpp"

#include <unistd.h>
#include <algorithm>

#include "common/posix/usable_cores.hpp"

#include <chrono>

namespace shoal::client::push {

std::size_t affordable_launches(std::size_t cores, std::uint64_t memory_bytes) {
    constexpr std::size_t kMinLaunches = 64;
    constexpr std::size_t kPerCore = 128;
    constexpr std::uint64_t kBytesPerLaunch = 16U << 20;
    return std::max(kMinLaunches, std::min<std::size_t>(cores * kPerCore, memory_bytes / kBytesPerLaunch));
}

std::size_t affordable_launches() {
    const long pages = std::max(::sysconf(_SC_PHYS_PAGES), 0L);
    return affordable_launches(static_cast<std::size_t>(usable_cores()),
                               static_cast<std::uint64_t>(pages * ::sysconf(_SC_PAGESIZE)));
}

LaunchQueue::LaunchQueue(std::size_t hosts, std::size_t parallel, std::uint32_t seed)
    : retries_(hosts), parallel_(parallel), random_(seed) {
    for (std::size_t host = 0; host < hosts; ++host) add(host, {});
}

std::vector<std::size_t> LaunchQueue::take(std::size_t in_progress, Clock::time_point now) {
    std::vector<std::size_t> hosts;
    while (!due_.empty() && due_.begin()->first <= now && in_progress + hosts.size() < parallel_)
        hosts.push_back(due_.extract(due_.begin()).value().second);
    return hosts;
}

bool LaunchQueue::retry(std::size_t host, Clock::time_point now) {
    constexpr std::size_t kAlwaysAccepted = 8;  // by default, sshd drops logins once ten are in progress
    if (retries_[host] == kMaxRetries) return false;
    // Each host counts once, so that a single broken one does not slow down the others.
    if (retries_[host] == 0 && parallel_ > kAlwaysAccepted) parallel_ -= parallel_ / kAlwaysAccepted;
    const std::chrono::milliseconds delay(std::uniform_int_distribution(150, 300)(random_));
    add(host, now + delay * (1 << retries_[host]++));
    return true;
}

}  // namespace shoal::client::push
