#pragma once

#include <string_view>

namespace shoal::client {

/// The launcher of a portable archive calls run_relay_command() if its name begins with this.
inline constexpr std::string_view kRelayCommand = "shoal-relay";

/// Runs a Relay on standard input and output until it has one payload, and writes that to `path`. A process
/// in the background then serves it for as long as the caller's parent runs, which is the shell that becomes
/// the agent.
/// @return the exit code
int run_relay_command(const char* path);

}  // namespace shoal::client
