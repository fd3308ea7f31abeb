#pragma once

#include <filesystem>
#include <string>

#include "client/join/host_record.hpp"
#include "client/join/user_service.hpp"

/// How the daemon of a joined host starts, also at boot. The functions throw Error.
namespace shoal::client::join {

/// It is the same for all hosts that share a home.
UserService host_service(const HostRecord& record);

/// Whether the daemon was last started with this program, these paths and today's configuration.
bool was_started_as_recorded(const HostRecord& record);

/// Creates the state directory if its disk is there, and restores what an empty disk has lost.
void prepare_state(const HostRecord& record);

/// The command `shoal fleet-service`, which finds this machine's record and becomes its daemon. After an
/// error, systemd runs it again.
/// @param base  see HostRecord
[[noreturn]] void run_fleet_service(const std::filesystem::path& base);

}  // namespace shoal::client::join
