#include "client/swarm/network_threads.hpp"

#include <sched.h>

#include <algorithm>
#include <fstream>
#include <system_error>

namespace shoal::client {

std::optional<std::int64_t> link_speed(const std::filesystem::path& interfaces) {
    std::optional<std::int64_t> fastest;
    std::error_code error;
    for (const auto& interface : std::filesystem::directory_iterator(interfaces, error)) {
        // A virtual interface, such as a veth, reports a speed that means nothing.
        if (!exists(interface.path() / "device", error) && !exists(interface.path() / "bonding", error))
            continue;
        std::int64_t speed = 0;
        std::ifstream(interface.path() / "speed") >> speed;
        if (speed > fastest.value_or(0)) fastest = speed;
    }
    return fastest;
}

int choose_network_threads(const SessionProfile& profile, int cores, std::optional<std::int64_t> link_mbit) {
    // What one thread receives and forwards at the same time, with a reserve.
    constexpr std::int64_t kThreadMbit = 2500;
    // The cards of cloud machines report no speed.
    constexpr std::int64_t kAssumedMbit = 10'000;
    // Each network thread comes with a writer and a hashing thread, and the host has other work too.
    constexpr int kCoresPerThread = 4;
    // Each stripe makes a piece's hops slower, so more than this costs a large fleet more than it gains.
    constexpr std::int64_t kMaxByDefault = 8;

    if (profile.network_threads > 0) return profile.network_threads;
    // With racks, the uplink is the limit.
    if (profile.network != Network::kFleet || !profile.rack.empty()) return 1;
    const std::int64_t for_link = (link_mbit.value_or(kAssumedMbit) + kThreadMbit - 1) / kThreadMbit;
    return static_cast<int>(std::clamp<std::int64_t>(
        std::min<std::int64_t>(for_link, cores / kCoresPerThread), 1, kMaxByDefault));
}

int network_threads(const SessionProfile& profile) {
    cpu_set_t allowed;
    const int cores =
        ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : CPU_SETSIZE;
    return choose_network_threads(profile, cores, link_speed("/sys/class/net"));
}

}  // namespace shoal::client
