#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

namespace shoal::node {

/// The sorted names in a directory; none if it is missing.
inline std::vector<std::string> names_in(const std::filesystem::path& directory) {
    std::vector<std::string> names;
    if (!std::filesystem::is_directory(directory)) return names;
    for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(directory))
        names.push_back(entry.path().filename());
    std::ranges::sort(names);
    return names;
}

}  // namespace shoal::node
