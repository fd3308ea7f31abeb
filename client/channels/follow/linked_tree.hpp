#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::daemon {

/// Makes `tree` a read-only directory with all that is in `content`: directories of its own, and hard links
/// to the files, so that it takes no space. An existing tree keeps its directories, and must have no
/// foreign_entries(). It is on the disk when this returns. Throws Error (kFileSystem).
void link_tree(const std::filesystem::path& content, const std::filesystem::path& tree);

/// Returns the entries of `tree` that `content` lacks or has with another type, relative to `tree`.
std::vector<std::string> foreign_entries(const std::filesystem::path& tree,
                                         const std::filesystem::path& content);

/// Does `tree` have the same directories, links and files as `content` has now, and nothing else?
bool is_linked_tree(const std::filesystem::path& tree, const std::filesystem::path& content);

/// The same, judged by any one file: whose tree it is, not whether it is as it was.
bool may_be_linked_tree(const std::filesystem::path& tree, const std::filesystem::path& content);

}  // namespace shoal::daemon
