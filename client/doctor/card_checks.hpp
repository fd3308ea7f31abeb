#pragma once

#include <vector>

#include "client/doctor/check.hpp"
#include "client/swarm/network_cards.hpp"

namespace shoal::doctor {

/// Returns one check for each interface, with its addresses, its speed, and whether peers will use it.
/// @param cards  as network_cards() returns them for this profile
std::vector<Check> check_cards(const std::vector<client::Card>& cards, const client::SessionProfile& profile);

}  // namespace shoal::doctor
