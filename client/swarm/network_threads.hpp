#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "client/swarm/session_profile.hpp"

namespace shoal::client {

inline constexpr int kMaxNetworkThreads = 16;

/// Returns the speed in Mbit/s of the fastest network card or bond that is up, or nothing if none reports
/// one.
/// @param interfaces  a directory like /sys/class/net
std::optional<std::int64_t> link_speed(const std::filesystem::path& interfaces);

/// Returns the user's choice, or else as many network threads as fill the link and find cores.
int choose_network_threads(const SessionProfile& profile, int cores, std::optional<std::int64_t> link_mbit);

/// The same for this machine.
int network_threads(const SessionProfile& profile);

}  // namespace shoal::client
