#pragma once

#include <filesystem>
#include <vector>

namespace shoal {

/// Waits until all that anybody wrote to the file systems of these folders is on stable storage. Folders that
/// are not there are left out.
/// @return false: some of it may not be
bool sync_file_systems(const std::vector<std::filesystem::path>& folders);

}  // namespace shoal
