#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

namespace shoal {

/// Returns the smallest memory limit of a process's control group and its parents, in bytes. The parameters
/// are those of control_groups().
std::optional<std::uint64_t> memory_limit(const std::filesystem::path& membership,
                                          const std::filesystem::path& mounts);

/// Returns the machine's memory in bytes, or the limit that this process had at the first call if that is
/// lower. The page cache that the process fills counts towards such a limit.
std::uint64_t usable_memory();

}  // namespace shoal
