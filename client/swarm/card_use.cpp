#include "client/swarm/card_use.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace shoal::client {

std::string describe(const CardUse& card) {
    if (card.mbit == 0) return fmt::format("{} ({})", card.interface, card.network);
    if (card.mbit < 1000) return fmt::format("{} ({}, {} Mbit/s)", card.interface, card.network, card.mbit);
    return fmt::format("{} ({}, {:g} Gbit/s)", card.interface, card.network,
                       static_cast<double>(card.mbit) / 1000);
}

std::string describe(const std::vector<CardUse>& cards) {
    double total = 0;
    for (const CardUse& card : cards) total += static_cast<double>(card.sent + card.received);
    std::vector<std::string> shares;
    std::string only;
    for (const CardUse& card : cards) {
        const double percent = 100 * static_cast<double>(card.sent + card.received) / total;
        if (percent < 1) continue;
        only = describe(card);
        shares.push_back(fmt::format("{} for {:.0f} %", only, percent));
    }
    return shares.size() < 2 ? only : fmt::format("{}", fmt::join(shares, " and "));
}

}  // namespace shoal::client
