#include "client/session/paths/card_list.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "common/net/big_endian.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kSpeedBytes = sizeof(std::uint32_t);

template <std::size_t kSize>
std::array<std::uint8_t, kSize> address_bytes(std::string_view bytes) {
    std::array<std::uint8_t, kSize> address{};
    std::copy_n(bytes.begin(), kSize, address.begin());
    return address;
}

}  // namespace

std::string encode_cards(std::vector<Card> cards, std::size_t max_bytes) {
    std::ranges::stable_sort(cards, std::greater(), &Card::mbit);
    std::string list;
    for (const Card& card : cards) {
        const std::string_view address = card.address.bytes();
        if (!card.selected || !card.has_carrier || list.size() + 1 + address.size() + kSpeedBytes > max_bytes)
            continue;
        list += static_cast<char>(address.size());
        list += address;
        append_big_endian(list, static_cast<std::uint32_t>(card.mbit));
    }
    return list;
}

std::vector<PeerCard> decode_cards(std::string_view bytes) {
    constexpr std::size_t kMaxCards = 64;
    std::vector<PeerCard> cards;
    while (!bytes.empty() && cards.size() < kMaxCards) {
        const std::size_t length = static_cast<unsigned char>(bytes.front());
        bytes.remove_prefix(1);
        if ((length != 4 && length != 16) || bytes.size() < length + kSpeedBytes) break;
        cards.push_back(
            {length == 4 ? IpAddress::v4(address_bytes<4>(bytes)) : IpAddress::v6(address_bytes<16>(bytes)),
             read_big_endian<std::uint32_t>(bytes.substr(length))});
        bytes.remove_prefix(length + kSpeedBytes);
    }
    return cards;
}

bool is_nearby(const IpAddress& remote, const std::vector<Card>& own) {
    return !is_public(remote) ||
           std::ranges::any_of(own, [&](const Card& card) { return card.subnet().contains(remote); });
}

std::vector<IpAddress> faster_addresses(const IpAddress& current, std::int64_t own_mbit,
                                        const std::vector<PeerCard>& peer,
                                        const SpeedTowards& speed_towards) {
    const auto used = std::ranges::find(peer, current, &PeerCard::address);
    const std::int64_t current_mbit = used == peer.end() ? 0 : std::min(own_mbit, used->mbit);
    if (current_mbit == 0) return {};
    // All hosts order equal paths alike, so that they agree on one network. IPv4 comes first.
    std::set<std::tuple<bool, std::int64_t, bool, IpAddress>> ranked;
    for (const PeerCard& card : peer) {
        if (card.mbit <= current_mbit || (is_public(card.address) && !is_public(current))) continue;
        const std::int64_t mbit = std::min(card.mbit, speed_towards(card.address));
        if (mbit > current_mbit)
            ranked.emplace(is_public(card.address), -mbit, card.address.is_v6(), card.address);
    }
    std::vector<IpAddress> addresses;
    for (const auto& path : ranked) addresses.push_back(std::get<IpAddress>(path));
    return addresses;
}

}  // namespace shoal::client
