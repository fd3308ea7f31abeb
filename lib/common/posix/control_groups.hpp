#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

namespace shoal {

/// Returns the directories of a process's control group and of its parents, whose limits all apply. It reads
/// both versions of control groups.
/// @param controller  such as "cpu" or "memory"
/// @param membership  a file like /proc/self/cgroup
/// @param mounts  a directory like /sys/fs/cgroup
std::vector<std::filesystem::path> control_groups(std::string_view controller,
                                                  const std::filesystem::path& membership,
                                                  const std::filesystem::path& mounts);

}  // namespace shoal
