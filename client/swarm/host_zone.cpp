#include "client/swarm/host_zone.hpp"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "common/text/text.hpp"

namespace shoal::client {
namespace {

std::string_view variable_or_empty(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

}  // namespace

std::string slurm_zone(std::string_view address, std::string_view pattern) {
    // A node's name may have dots too, so only the pattern tells where it begins.
    const auto names = split_at(address, '.');
    const auto kinds = split_at(pattern, '.');
    std::string zone;
    for (std::size_t level = 0; level + 1 < std::min(names.size(), kinds.size()); ++level)
        if (!names[level].empty()) zone.append(zone.empty() ? "" : ".").append(names[level]);
    // The end names the nearest switch.
    return zone.substr(zone.size() - std::min(zone.size(), kMaxZoneLength));
}

std::string subnet_zone(const std::vector<Card>& cards) {
    // Hosts with the same cards must choose alike, in whatever order their kernels list them.
    const auto rank = [](const Card& card) {
        return std::tuple(!card.selected, -card.mbit, card.address.is_v6(), is_public(card.address),
                          card.address);
    };
    const auto best = std::ranges::min_element(cards, {}, rank);
    return best == cards.end() || !best->selected ? "" : best->subnet().to_string();
}

ZoneName find_zone(const SessionProfile& profile) {
    if (profile.zone.empty() && profile.network == Network::kInternet) return {};
    const std::vector<Card> cards = network_cards(profile, interface_addresses());
    ZoneName zone{profile.zone, true};
    if (zone.name.empty())
        zone.name = slurm_zone(variable_or_empty("SLURM_TOPOLOGY_ADDR"),
                               variable_or_empty("SLURM_TOPOLOGY_ADDR_PATTERN"));
    if (zone.name.empty()) zone = {subnet_zone(cards), false};
    for (const Card& card : cards) zone.subnets.push_back(card.subnet());
    return zone;
}

}  // namespace shoal::client
