#pragma once

#include <cstddef>
#include <string>
#include <vector>

/// Host lists in the notation of Slurm and pdsh: "gpu[01-64,70],user@other".
namespace shoal::client::push {

inline constexpr std::size_t kMaxHosts = 20'000;

/// Expands lists in their order, and drops repeated names. "@FILE" stands for the lists in that file. Throws
/// Error (kUsage) for a malformed range, for too many hosts, and for a name that a launcher or a shell could
/// take for anything but a name.
std::vector<std::string> expand_hosts(const std::vector<std::string>& lists);

/// The reverse: joins consecutive names into ranges.
std::string compress_hosts(const std::vector<std::string>& hosts);

}  // namespace shoal::client::push
