#include "client/doctor/card_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string>

#include "client/swarm/card_use.hpp"

namespace shoal::doctor {
namespace {

using client::Card;

/// @param addresses  of one interface
std::string usage_text(const std::vector<Card>& addresses, const std::vector<Card>& all,
                       const client::SessionProfile& profile) {
    if (!addresses.front().has_carrier) return "not used, because its link is down";
    if (std::ranges::none_of(addresses, [&](const Card& card) { return listens_at(profile, card.address); }))
        return "not used, because --listen names another address";
    if (std::ranges::none_of(addresses, &Card::selected))
        return "not used for peers in its subnet, because --peers-from excludes it";
    const Card* fastest = &addresses.front();
    for (const Card& card : all)
        if (card.selected && card.mbit > fastest->mbit && !is_public(card.address)) fastest = &card;
    if (fastest == &addresses.front() || profile.network == client::Network::kInternet) return "used";
    return "used, but the faster " + fastest->interface + " is preferred for peers that share it";
}

}  // namespace

std::vector<Check> check_cards(const std::vector<Card>& cards, const client::SessionProfile& profile) {
    std::map<std::string, std::vector<Card>> by_interface;
    for (const Card& card : cards) by_interface[card.interface].push_back(card);
    std::vector<Check> checks;
    for (const auto& [name, addresses] : by_interface) {
        std::vector<std::string> facts;
        for (const Card& card : addresses)
            facts.push_back(fmt::format("{}/{}", card.address.to_string(), card.prefix_bits));
        const bool is_up = addresses.front().has_carrier;
        const std::int64_t mbit = addresses.front().mbit;
        if (is_up) facts.push_back(mbit == 0 ? "no known speed" : client::link_speed_text(mbit));
        Check check{"card " + name, Check::State::kOk,
                    fmt::format("{}: {}", fmt::join(facts, ", "), usage_text(addresses, cards, profile)), ""};
        if (!is_up && std::ranges::any_of(addresses, &Card::selected)) {
            check.state = Check::State::kWarn;
            check.advice = "check its cable and its port on the switch";
        }
        checks.push_back(std::move(check));
    }
    return checks;
}

}  // namespace shoal::doctor
