#include "client/swarm/card_use.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace shoal::client {

std::string link_speed_text(std::int64_t mbit) {
    if (mbit < 1000) return fmt::format("{} Mbit/s", mbit);
    return fmt::format("{:g} Gbit/s", static_cast<double>(mbit) / 1000);
}

std::string describe(const CardUse& card) {
    const std::string speed = card.mbit == 0 ? "" : ", " + link_speed_text(card.mbit);
    return fmt::format("{} ({}{})", card.interface, card.network, speed);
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
