#pragma once

#include <filesystem>
#include <optional>

namespace shoal {

/// Returns the smallest CPU quota of a process's control group and its parents, in cores and rounded up, or
/// nothing without a quota. It reads both versions of control groups.
/// @param membership  a file like /proc/self/cgroup
/// @param mounts  a directory like /sys/fs/cgroup
std::optional<int> cpu_quota(const std::filesystem::path& membership, const std::filesystem::path& mounts);

/// Returns how many cores this process can keep busy, by its affinity and its quota.
int usable_cores();

}  // namespace shoal
