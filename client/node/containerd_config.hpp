#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::node {

/// What containerd's configuration suggests about a hosts directory. Each release of containerd loads these
/// files differently, and may not have been restarted since they changed, so they prove nothing.
struct ConfigHints {
    std::string advice;  ///< what to check if containerd does not use the directory
    /// The directories that containerd searches for a registry that this one lacks.
    std::vector<std::filesystem::path> later_directories{};
};

/// A file that cannot be read only changes the advice.
/// @param config  may be empty
ConfigHints read_config_hints(const std::filesystem::path& config, const std::filesystem::path& directory);

}  // namespace shoal::node
