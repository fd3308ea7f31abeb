#include "client/swarm/network_cards.hpp"

#include <net/if_arp.h>

#include <algorithm>
#include <fstream>
#include <system_error>

#include "common/net/ip_networks.hpp"

namespace shoal::client {
namespace {

/// The cards of cloud machines, and InfiniBand cards that are newer than the kernel, report no speed.
constexpr std::int64_t kAssumedMbit = 10'000;

std::int64_t number_in(const std::filesystem::path& file) {
    std::int64_t number = 0;
    std::ifstream(file) >> number;
    return number;
}

/// Returns 0 for an interface without a card below it, such as a veth.
/// @param assumed  for a card that reports no speed
std::int64_t physical_speed(const std::filesystem::path& interface, std::int64_t assumed) {
    std::int64_t fastest = 0;
    for (const std::filesystem::path& card : cards_below(interface)) {
        std::string state;
        std::ifstream(card / "operstate") >> state;
        const std::int64_t speed = number_in(card / "speed");
        if (state != "down") fastest = std::max(fastest, speed > 0 ? speed : assumed);
    }
    return fastest;
}

/// A container's card is a veth, a macvlan or an ipvlan, whose other end is in another namespace. The speed
/// that a tunnel or a bridge reports is arbitrary.
std::int64_t container_speed(const std::filesystem::path& interface) {
    const bool has_other_end = number_in(interface / "iflink") != number_in(interface / "ifindex");
    if (!has_other_end || number_in(interface / "type") != ARPHRD_ETHER) return 0;
    return std::max<std::int64_t>(number_in(interface / "speed"), 0);
}

bool carries_peers(const InterfaceAddress& own, const SessionProfile& profile) {
    return !is_link_local(own.address) && listens_at(profile, own.address) &&
           (profile.peers_from.empty() || any_contains(profile.peers_from, own.address));
}

}  // namespace

bool listens_at(const SessionProfile& profile, const IpAddress& own) {
    return profile.listen.empty() || std::ranges::any_of(profile.listen, [&](const Endpoint& at) {
               return at.address.is_unspecified() ? at.address.is_v6() == own.is_v6() : at.address == own;
           });
}

std::vector<Card> network_cards(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                                const std::filesystem::path& interfaces) {
    std::vector<Card> cards;
    for (const InterfaceAddress& own : addresses) {
        if (own.address.is_loopback() || is_link_local(own.address) || own.is_container_bridge) continue;
        Card card{own, 0, carries_peers(own, profile)};
        const std::filesystem::path directory = interfaces / own.device();
        card.physical = !cards_below(directory).empty();
        if (own.has_carrier)
            card.mbit = card.physical ? physical_speed(directory, 0) : container_speed(directory);
        cards.push_back(std::move(card));
    }
    return cards;
}

const Card* card_with(const std::vector<Card>& cards, const IpAddress& address) {
    const auto found = std::ranges::find(cards, address, &Card::address);
    return found == cards.end() ? nullptr : &*found;
}

const Card* card_towards(const std::vector<Card>& cards, const IpAddress& remote) {
    const std::optional<IpAddress> source = source_address_for(remote);
    return source ? card_with(cards, *source) : nullptr;
}

bool has_several_interfaces(const std::vector<Card>& cards) {
    return std::ranges::any_of(cards,
                               [&](const Card& card) { return card.interface != cards.front().interface; });
}

std::int64_t link_speed(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                        const std::filesystem::path& interfaces) {
    std::int64_t of_all = 0;  // for peers behind a router, or an address that is not on a card
    std::int64_t in_use = 0;
    for (const InterfaceAddress& own : addresses) {
        const std::int64_t speed = physical_speed(interfaces / own.device(), kAssumedMbit);
        of_all = std::max(of_all, speed);
        if (carries_peers(own, profile)) in_use = std::max(in_use, speed);
    }
    return in_use > 0 ? in_use : of_all > 0 ? of_all : kAssumedMbit;
}

}  // namespace shoal::client
