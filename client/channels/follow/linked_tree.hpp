#pragma once

#include <filesystem>

namespace shoal::daemon {

/// Makes `tree`, which is not there yet, a read-only folder with all that is in the folder `content`: folders
/// of its own, and hard links to the files, so that it takes no space. On the disk when it returns. Throws
/// Error (kFileSystem).
void make_linked_tree(const std::filesystem::path& content, const std::filesystem::path& tree);

/// Does `tree` have the same directories, links and files as `content` has now, and nothing else?
bool is_linked_tree(const std::filesystem::path& tree, const std::filesystem::path& content);

/// The same, judged by the first file alone: whose tree it is, not whether it is as it was.
bool may_be_linked_tree(const std::filesystem::path& tree, const std::filesystem::path& content);

}  // namespace shoal::daemon
