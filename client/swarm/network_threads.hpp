#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "client/swarm/session_profile.hpp"
#include "common/net/interface_addresses.hpp"

namespace shoal::client {

inline constexpr int kMaxNetworkThreads = 16;

/// Returns the speed in Mbit/s of the fastest interface that the profile lets peers use. A card that reports
/// no speed, and a machine without any card, count as 10 Gbit/s.
/// @param interfaces  a directory like /sys/class/net
std::int64_t link_speed(const SessionProfile& profile, const std::vector<InterfaceAddress>& addresses,
                        const std::filesystem::path& interfaces);

/// Returns the user's choice, or else as many network threads as fill the link and find cores.
int choose_network_threads(const SessionProfile& profile, int cores, std::int64_t link_mbit);

/// The same for this machine.
int network_threads(const SessionProfile& profile);

}  // namespace shoal::client
