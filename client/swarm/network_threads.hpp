#pragma once

#include <cstdint>

#include "client/swarm/network_cards.hpp"
#include "client/swarm/session_profile.hpp"

namespace shoal::client {

inline constexpr int kMaxNetworkThreads = 16;

/// Returns the user's choice, or else as many network threads as fill the link and find cores.
int choose_network_threads(const SessionProfile& profile, int cores, std::int64_t link_mbit);

/// The same for this machine.
int network_threads(const SessionProfile& profile);

}  // namespace shoal::client
