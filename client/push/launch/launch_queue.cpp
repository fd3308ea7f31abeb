#include "client/push/launch/launch_queue.hpp"

#include <algorithm>

#include <chrono>

namespace shoal::client::push {

LaunchLimits LaunchLimits::for_machine(std::size_t cores, std::uint64_t memory_bytes) {
    constexpr std::size_t kPerCore = 64;
    constexpr std::uint64_t kBytesPerLaunch = 16U << 20;
    const std::size_t in_memory = std::max<std::size_t>(kPerCore, memory_bytes / kBytesPerLaunch);
    return {std::min(cores * kPerCore, in_memory), std::min(2 * cores * kPerCore, in_memory)};
}

LaunchQueue::LaunchQueue(std::size_t hosts, LaunchLimits limits, std::uint32_t seed)
    : retries_(hosts), limits_(limits), random_(seed) {
    for (std::size_t host = 0; host < hosts; ++host) add(host, {});
}

std::vector<std::size_t> LaunchQueue::take(std::size_t in_progress, Clock::time_point now, bool idle) {
    const std::size_t limit = idle && in_progress >= limits_.always ? limits_.if_idle : limits_.always;
    std::vector<std::size_t> hosts;
    while (!due_.empty() && due_.begin()->first <= now && in_progress + hosts.size() < limit)
        hosts.push_back(due_.extract(due_.begin()).value().second);
    return hosts;
}

bool LaunchQueue::retry(std::size_t host, Clock::time_point now) {
    constexpr std::size_t kAlwaysAccepted = 8;  // by default, sshd drops logins once ten are in progress
    if (retries_[host] == kMaxRetries) return false;
    // Each host counts once, so that a single broken one does not slow down the others.
    if (retries_[host] == 0 && limits_.always > kAlwaysAccepted)
        limits_.if_idle = limits_.always -= limits_.always / kAlwaysAccepted;
    const std::chrono::milliseconds delay(std::uniform_int_distribution(150, 300)(random_));
    add(host, now + delay * (1 << retries_[host]++));
    return true;
}

bool LaunchQueue::retry_lookup(std::size_t host, Clock::time_point launched, Clock::duration timeout,
                               Clock::time_point now) {
    using namespace std::chrono_literals;
    const Clock::time_point since = unresolved_since_.try_emplace(host, launched).first->second;
    const Clock::time_point deadline = std::max(since, last_login_) + timeout;
    if (now >= deadline) return false;
    // The delay grows with the time that has passed, so that the retries do not keep the resolver overloaded.
    const auto longest = std::clamp<Clock::duration>(now - since, 300ms, 5s);
    add(host, std::min(deadline, now + longest * std::uniform_int_distribution(50, 100)(random_) / 100));
    return true;
}

}  // namespace shoal::client::push
