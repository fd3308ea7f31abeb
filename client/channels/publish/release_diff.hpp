#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::client {

struct FileChange {
    std::string path;
    /// "added", "removed" or "changed". It is "unknown" if the file has its size, but shares its hashes with
    /// other data that differs.
    std::string_view change;
    std::uint64_t size = 0;  ///< in the newer release, unless it was removed

    bool operator==(const FileChange&) const = default;
};

/// Compares the files and links of two releases by their manifests alone. The result is ordered by path.
/// @param older  empty: there is none
std::vector<FileChange> compare_releases(const std::string& older, const std::string& newer);

/// Prints a line for each change and a summary, or one line of JSON.
void print_changes(const std::vector<FileChange>& changes, bool json);

}  // namespace shoal::client
