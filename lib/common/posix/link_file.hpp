#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

/// On a file system without symbolic links, a file of this name stands for a link to a directory. It holds
/// the link's relative target.
namespace shoal {

inline constexpr std::string_view kLinkFileName = ".shoal-link";

/// Returns the directory that a link file stands for. Any other path is returned as it is.
inline std::string follow_link_file(const std::string& path) {
    if (!path.ends_with(kLinkFileName)) return path;
    std::string target;
    std::ifstream(path) >> target;
    return target.empty() ? path : std::filesystem::path(path).replace_filename(target).string();
}

}  // namespace shoal
