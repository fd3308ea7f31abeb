#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "client/swarm/session_profile.hpp"
#include "common/net/interface_addresses.hpp"

/// This machine's network cards, and their speeds in Mbit/s.
namespace shoal::client {

/// An address at which other machines may reach this one. A card with two addresses appears twice.
struct Card : InterfaceAddress {
    std::int64_t mbit = 0;  ///< 0: it reports none, like a tunnel, Wi-Fi and most clouds, or its link is down
    bool selected = true;   ///< --listen and --peers-from let peers use it
    bool physical = false;  ///< it is a card, or a VLAN or bridge above one
};

/// Whether --listen includes this address of the machine.
bool listens_at(const SessionProfile& profile, const IpAddress& own);

/// Leaves out loopback and link-local addresses, and container bridges.
/// @param interfaces  a directory like /sys/class/net
std::vector<Card> network_cards(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                                const std::filesystem::path& interfaces = kSystemInterfaces);

/// Returns the card that has this address, or null.
const Card* card_with(const std::vector<Card>& cards, const IpAddress& address);
/// Returns the card from whose address the kernel would send to `remote`, or null.
const Card* card_towards(const std::vector<Card>& cards, const IpAddress& remote);
/// Whether the addresses belong to more than one interface.
bool has_several_interfaces(const std::vector<Card>& cards);

/// Returns the speed of the fastest physical card that the profile lets peers use, or 10 Gbit/s on a machine
/// without any. A card that reports no speed counts as 10 Gbit/s too.
std::int64_t link_speed(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                        const std::filesystem::path& interfaces = kSystemInterfaces);

}  // namespace shoal::client
