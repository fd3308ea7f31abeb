#include "client/swarm/network_threads.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>

#include "common/posix/usable_cores.hpp"

namespace shoal::client {
namespace {

/// The cards of cloud machines, and InfiniBand cards that are newer than the kernel, report no speed.
constexpr std::int64_t kAssumedMbit = 10'000;

/// Returns 0 for an interface without a card below it, such as a veth, whose own speed means nothing.
std::int64_t interface_speed(const std::filesystem::path& interface) {
    std::error_code error;
    std::int64_t speed = 0;
    if (exists(interface / "device", error) || exists(interface / "bonding", error)) {
        std::string state;
        std::ifstream(interface / "operstate") >> state;
        std::ifstream(interface / "speed") >> speed;
        return state == "down" ? 0 : speed > 0 ? speed : kAssumedMbit;
    }
    // A VLAN or a bridge links to the interfaces below it.
    for (const auto& entry : std::filesystem::directory_iterator(interface, error))
        if (entry.path().filename().string().starts_with("lower_"))
            speed = std::max(speed, interface_speed(entry.path()));
    return speed;
}

bool carries_peers(const InterfaceAddress& own, const SessionProfile& profile) {
    const auto listens = [&](const Endpoint& at) {
        return at.address.is_unspecified() || at.address == own.address;
    };
    const auto admits = [&](const IpNetwork& network) { return network.contains(own.address); };
    return !is_link_local(own.address) &&
           (profile.listen.empty() || std::ranges::any_of(profile.listen, listens)) &&
           (profile.peers_from.empty() || std::ranges::any_of(profile.peers_from, admits));
}

}  // namespace

std::int64_t link_speed(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                        const std::filesystem::path& interfaces) {
    std::int64_t of_all = 0;  // for peers behind a router, or an address that is not on a card
    std::int64_t in_use = 0;
    for (const InterfaceAddress& own : addresses) {
        const std::string without_alias = own.interface.substr(0, own.interface.find(':'));
        const std::int64_t speed = interface_speed(interfaces / without_alias);
        of_all = std::max(of_all, speed);
        if (carries_peers(own, profile)) in_use = std::max(in_use, speed);
    }
    return in_use > 0 ? in_use : of_all > 0 ? of_all : kAssumedMbit;
}

int choose_network_threads(const SessionProfile& profile, int cores, std::int64_t link_mbit) {
    // What one thread receives and forwards at the same time, with a reserve.
    constexpr std::int64_t kThreadMbit = 2500;
    // Each network thread comes with a writer and a hashing thread, which together need about one more core.
    constexpr int kCoresPerThread = 2;
    // Each stripe makes a piece's hops slower, so more than this costs a large fleet more than it gains.
    constexpr std::int64_t kMaxByDefault = 8;

    if (profile.network_threads > 0) return profile.network_threads;
    // With racks, the uplink is the limit.
    if (profile.network != Network::kFleet || !profile.rack.empty()) return 1;
    const std::int64_t for_link = (link_mbit + kThreadMbit - 1) / kThreadMbit;
    return static_cast<int>(std::clamp<std::int64_t>(
        std::min<std::int64_t>(for_link, cores / kCoresPerThread), 1, kMaxByDefault));
}

int network_threads(const SessionProfile& profile) {
    return choose_network_threads(profile, usable_cores(),
                                  link_speed(profile, interface_addresses(), "/sys/class/net"));
}

}  // namespace shoal::client
