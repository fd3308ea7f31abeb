#include "client/swarm/host_zone.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <tuple>

#include "common/net/zone_tag.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

std::string_view variable_or_empty(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

std::optional<KernelRoute> shared_network(const Card& card, const std::vector<KernelRoute>& routes) {
    const unsigned max_bits = card.address.is_v6() ? 125 : 29;  // a narrower one joins a host and its switch
    if (card.prefix_bits <= max_bits) return KernelRoute{card.device(), card.subnet(), card.prefix_bits};
    std::optional<KernelRoute> narrowest;
    for (const KernelRoute& route : routes)
        if (route.interface == card.device() && route.prefix_bits <= max_bits &&
            route.destination.contains(card.address) &&
            (!narrowest || route.prefix_bits > narrowest->prefix_bits))
            narrowest = route;
    return narrowest;
}

}  // namespace

std::string slurm_zone(std::string_view address, std::string_view pattern) {
    // A node's name may have dots too, so only the pattern tells where it begins.
    const auto names = split_at(address, '.');
    const auto kinds = split_at(pattern, '.');
    std::string zone;
    for (std::size_t level = 0; level + 1 < std::min(names.size(), kinds.size()); ++level) {
        // In a ring or a torus, the node's own position follows a colon.
        const bool has_position = kinds[level].find(':') != std::string_view::npos;
        const auto name = has_position ? names[level].substr(0, names[level].find(':')) : names[level];
        if (!name.empty()) zone.append(zone.empty() ? "" : ".").append(name);
    }
    // The end names the nearest switch.
    return zone.substr(zone.size() - std::min(zone.size(), kMaxZoneLength));
}

ZoneName subnet_zone(const std::vector<Card>& cards, const std::vector<KernelRoute>& routes) {
    // Hosts with the same cards must choose alike, in whatever order their kernels list them.
    const auto rank = [&](const Card& card) {
        const auto network = shared_network(card, routes);
        return std::tuple(!card.selected, !network, !card.has_carrier, !card.physical,
                          network && network->prefix_bits == 0, -card.mbit, card.address.is_v6(),
                          is_public(card.address), !has_default_route(routes, card.device()), card.address);
    };
    const auto best = std::ranges::min_element(cards, {}, rank);
    const auto network =
        best == cards.end() || !best->selected ? std::nullopt : shared_network(*best, routes);
    if (!network) return {};
    ZoneName zone{network->destination.to_string()};
    if (has_default_route(routes, best->device())) return zone;
    std::vector<Card> gateways;
    for (const Card& card : cards)
        if (has_default_route(routes, card.device()) && shared_network(card, routes))
            gateways.push_back(card);
    if (gateways.empty()) return zone;
    const auto site = shared_network(std::ranges::min(gateways, {}, rank), routes);
    // Two IPv6 subnets would be longer than a name may be.
    zone.routed_name = zone.name + zone_tag::of_zone(site ? site->destination.to_string() : "", false);
    for (const Card& card : cards)
        if (card.device() != best->device()) zone.routed_addresses.push_back(card.address);
    return zone;
}

ZoneName find_zone(const SessionProfile& profile) {
    if (profile.zone.empty() && profile.network == Network::kInternet) return {};
    const std::vector<Card> cards = network_cards(profile, interface_addresses());
    ZoneName zone{profile.zone, true};
    if (zone.name.empty())
        zone.name = slurm_zone(variable_or_empty("SLURM_TOPOLOGY_ADDR"),
                               variable_or_empty("SLURM_TOPOLOGY_ADDR_PATTERN"));
    if (zone.name.empty()) zone = subnet_zone(cards, kernel_routes());
    for (const Card& card : cards) zone.subnets.push_back(card.subnet());
    return zone;
}

}  // namespace shoal::client
