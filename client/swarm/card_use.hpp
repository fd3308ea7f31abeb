#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::client {

/// The content that peers have exchanged at one address of this machine.
struct CardUse {
    std::string interface;  ///< "eth1"
    std::string network;    ///< "10.99.0.0/24"
    std::int64_t mbit = 0;  ///< the card's speed; 0: unknown
    std::uint64_t sent = 0;
    std::uint64_t received = 0;
};

/// "100 Gbit/s"
std::string link_speed_text(std::int64_t mbit);
/// "eth1 (10.99.0.0/24, 100 Gbit/s)"
std::string describe(const CardUse& card);
/// Leaves out the cards that carried less than 1 %, and gives the shares if several remain.
std::string describe(const std::vector<CardUse>& cards);

template <class Json>
void to_json(Json& json, const CardUse& card) {
    json = {{"interface", card.interface},
            {"network", card.network},
            {"link_mbit", card.mbit},
            {"sent", card.sent},
            {"received", card.received}};
}

template <class Json>
void from_json(const Json& json, CardUse& card) {
    json.at("interface").get_to(card.interface);
    json.at("network").get_to(card.network);
    json.at("link_mbit").get_to(card.mbit);
    json.at("sent").get_to(card.sent);
    json.at("received").get_to(card.received);
}

}  // namespace shoal::client
