#pragma once

#include <filesystem>
#include <vector>

namespace shoal {

/// Removes the folders of these files that are empty now, the deepest first.
/// @param files  relative to `root`, which stays
void remove_empty_folders(const std::vector<std::filesystem::path>& files, const std::filesystem::path& root);

}  // namespace shoal
