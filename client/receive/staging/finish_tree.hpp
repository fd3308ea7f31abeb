#pragma once

#include <filesystem>
#include <string>

#include "common/base/error.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

/// The parts of a tree that no piece carries. `root` is the content's own file or directory. None of these
/// functions follows a symbolic link below it.
namespace shoal::client {

/// Creates the empty files, empty directories and symbolic links, sets the executable bits, and then compares
/// the result with the manifest. Every download and copy goes through this before it gets its final name.
/// Throws Error: kFileSystem, or kMismatch if the tree still differs.
void finish_tree(const manifest::Manifest& manifest, const std::filesystem::path& root,
                 manifest::Match match);

/// The error for a staged file that another program changed after it was last checked.
Error changed_during_delivery(const std::string& path);

/// Creates only the manifest's tree entries. Throws Error (kFileSystem).
void create_tree_entries(const manifest::Manifest& manifest, const std::filesystem::path& root);

/// Removes the tree entries that are still as the manifest describes them, and the directories that become
/// empty. Errors are ignored.
void remove_tree_entries(const manifest::Manifest& manifest, const std::filesystem::path& root);

/// Completes a move of the content, after the files have moved. Throws Error (kFileSystem).
void move_tree_entries(const manifest::Manifest& manifest, const std::filesystem::path& from,
                       const std::filesystem::path& to);

}  // namespace shoal::client
