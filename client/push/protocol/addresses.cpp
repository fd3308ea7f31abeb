#include "client/push/protocol/addresses.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "common/net/ip_networks.hpp"

namespace shoal::client::push {
namespace {

enum class Rank { kProven, kSameSubnet, kOther, kContainerBridge, kLoopback };

Rank rank_of(const IpAddress& address, const std::vector<InterfaceAddress>& interfaces,
             const AddressHints& hints) {
    if (address.is_loopback()) return Rank::kLoopback;
    if (std::ranges::count(hints.proven, address) > 0) return Rank::kProven;
    const auto own = std::ranges::find(interfaces, address, &InterfaceAddress::address);
    if (own == interfaces.end()) return Rank::kOther;
    if (own->is_container_bridge) return Rank::kContainerBridge;
    const auto in_subnet = [subnet = own->subnet()](const IpAddress& remote) {
        return subnet.contains(remote);
    };
    return std::ranges::any_of(hints.remote, in_subnet) ? Rank::kSameSubnet : Rank::kOther;
}

}  // namespace

std::vector<Endpoint> rank_addresses(const std::vector<Endpoint>& listening,
                                     const std::vector<InterfaceAddress>& interfaces,
                                     const AddressHints& hints) {
    // The order of addresses is the same on all hosts, so that they agree on one of several networks.
    std::set<std::pair<Rank, std::pair<bool, Endpoint>>> ranked;
    // Tunnels add loopback to the allowed networks, which does not make it an address for other machines.
    const bool loopback_allowed =
        std::ranges::all_of(hints.allowed, &IpAddress::is_loopback, &IpNetwork::address);
    const auto add = [&](const IpAddress& address, std::uint16_t port) {
        if (address.is_loopback() && !loopback_allowed) return;
        if (is_link_local(address) || (!hints.allowed.empty() && !any_contains(hints.allowed, address)))
            return;
        ranked.insert({rank_of(address, interfaces, hints), {address.is_v6(), {address, port}}});
    };
    for (const Endpoint& endpoint : listening) {
        if (!endpoint.address.is_unspecified()) {
            add(endpoint.address, endpoint.port);
            continue;
        }
        for (const InterfaceAddress& own : interfaces)
            if (own.address.is_v6() == endpoint.address.is_v6()) add(own.address, endpoint.port);
    }
    std::vector<Endpoint> best;
    for (const auto& [rank, entry] : ranked)
        if (rank <= std::max(Rank::kOther, ranked.begin()->first)) best.push_back(entry.second);
    return best;
}

}  // namespace shoal::client::push
