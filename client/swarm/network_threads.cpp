#include "client/swarm/network_threads.hpp"

#include <algorithm>

#include "common/posix/usable_cores.hpp"

namespace shoal::client {
int choose_network_threads(const SessionProfile& profile, int cores, std::int64_t link_mbit) {
    // What one thread receives and forwards at the same time, with a reserve.
    constexpr std::int64_t kThreadMbit = 2500;
    // Each network thread comes with a writer and a hashing thread, which together need about one more core.
    constexpr int kCoresPerThread = 2;
    // Each stripe makes a piece's hops slower, so more than this costs a large fleet more than it gains.
    constexpr std::int64_t kMaxByDefault = 8;

    if (profile.network_threads > 0) return profile.network_threads;
    if (profile.network != Network::kFleet) return 1;
    const std::int64_t for_link = (link_mbit + kThreadMbit - 1) / kThreadMbit;
    return static_cast<int>(std::clamp<std::int64_t>(
        std::min<std::int64_t>(for_link, cores / kCoresPerThread), 1, kMaxByDefault));
}

int network_threads(const SessionProfile& profile) {
    return choose_network_threads(profile, usable_cores(), link_speed(profile, interface_addresses()));
}

}  // namespace shoal::client
