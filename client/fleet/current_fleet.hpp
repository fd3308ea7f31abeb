#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "client/swarm/membership.hpp"
#include "common/fleet/fleet.hpp"

/// The fleet that this process belongs to. Its file is read when it is first needed, so a command that talks
/// only to a daemon works for users who may not read it. All functions are thread-safe, and those that need
/// the file throw as fleet::read_fleet_file().
namespace shoal::client {

/// From now on, HTTP requests to the fleet's trackers carry its token and follow no redirect, and requests to
/// the API of other trackers fail.
void authorize_tracker_requests();
/// Sets the value of --fleet. It has no effect once the file has been needed.
void select_fleet_file(const std::filesystem::path& option);

/// Null without a fleet file. A file that has changed is read again.
std::shared_ptr<const fleet::Fleet> current_fleet();
/// The path at which the fleet file is, or would be; empty for "none".
std::filesystem::path fleet_file_path();
/// Reads the file again even if it seems unchanged.
void reload_fleet_file();
/// Whether the default file was created after this process had found none.
bool fleet_file_appeared();
/// Makes the next use look for the file again. No session may be running.
void forget_fleet_file();

/// Empty without a fleet.
MembershipSource fleet_membership();

/// Returns `named`, or the fleet's trackers if it is empty. Throws Error (kUsage) for a tracker outside the
/// fleet. Without a fleet it returns `named`.
std::vector<std::string> fleet_trackers(const std::vector<std::string>& named);

/// Whether a request with this Authorization header may read metrics. Without a fleet, every request may.
bool fleet_allows_reading(std::string_view authorization);

}  // namespace shoal::client
