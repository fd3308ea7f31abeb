#pragma once

#include <filesystem>
#include <vector>

namespace shoal::manifest {

/// The manifests in a folder, by name: what ends in ".torrent". Throws Error (kFileSystem), also where there
/// is none.
std::vector<std::filesystem::path> find_manifests(const std::filesystem::path& folder);

}  // namespace shoal::manifest
