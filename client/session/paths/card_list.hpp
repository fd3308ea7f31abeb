#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "client/swarm/network_cards.hpp"

/// The list of a host's cards that it sends to its peers, and the choice among them. No I/O.
namespace shoal::client {

struct PeerCard {
    IpAddress address;
    std::int64_t mbit = 0;  ///< 0: unknown

    bool operator==(const PeerCard&) const = default;
};

/// Lists the cards that peers may use, fastest first, as far as they fit into `max_bytes`. Each has one byte
/// for the length of its address, the address, and 4 bytes for its speed in Mbit/s, big-endian.
std::string encode_cards(std::vector<Card> cards, std::size_t max_bytes);
/// Reads up to the first entry that is malformed, and at most 64 entries.
std::vector<PeerCard> decode_cards(std::string_view bytes);

/// Whether this machine tells its addresses to `remote`, which it does not to a stranger on the Internet.
bool is_nearby(const IpAddress& remote, const std::vector<Card>& own);

/// Returns the speed of the own card through which the kernel reaches an address, or 0 if there is none or if
/// the session may not use that path.
using SpeedTowards = std::function<std::int64_t(const IpAddress&)>;

/// Returns the peer's addresses whose path is faster than the current one, best first. A path is as fast as
/// the slower of its two cards. Nothing is faster than a path of unknown speed, and a public address never
/// replaces a private one.
/// @param own_mbit  of the card at this end of the current path
std::vector<IpAddress> faster_addresses(const IpAddress& current, std::int64_t own_mbit,
                                        const std::vector<PeerCard>& peer, const SpeedTowards& speed_towards);

}  // namespace shoal::client
