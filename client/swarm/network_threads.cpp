#include "client/swarm/network_threads.hpp"

#include <algorithm>

#include "common/posix/usable_cores.hpp"

namespace shoal::client {
int choose_network_threads(const SessionProfile& profile, int cores, std::int64_t link_mbit) {
    struct Cost {
        std::int64_t thread_mbit;  ///< what one thread receives and forwards at the same time, with a reserve
        std::int64_t core_percent;  ///< the writers and hashing threads need the other cores
        std::int64_t max_threads;   ///< each stripe makes a piece's hops slower, which costs a large fleet
    };
    constexpr Cost kPlain{2500, 50, 8};
    constexpr Cost kTls{1250, 75, 16};

    if (profile.network_threads > 0) return profile.network_threads;
    if (profile.network != Network::kFleet) return 1;
    const Cost cost = profile.membership && profile.membership().tls ? kTls : kPlain;
    const std::int64_t for_link = (link_mbit + cost.thread_mbit - 1) / cost.thread_mbit;
    return static_cast<int>(
        std::clamp<std::int64_t>(std::min(for_link, cores * cost.core_percent / 100), 1, cost.max_threads));
}

int network_threads(const SessionProfile& profile) {
    return choose_network_threads(profile, usable_cores(), link_speed(profile, interface_addresses()));
}

}  // namespace shoal::client
