#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "common/base/error.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

/// The parts of a tree that no piece carries. `root` is the content's own file or directory. None of these
/// functions follows a symbolic link below it.
namespace shoal::client {

/// Creates the empty files, empty directories and symbolic links, sets the executable bits, restricts what is
/// private, and then compares the result with the manifest. Every download and copy goes through this before
/// it gets its final name. Throws Error: kFileSystem, or kMismatch if the tree still differs.
void finish_tree(const manifest::Manifest& manifest, const std::filesystem::path& root,
                 manifest::Match match);

/// Takes the permissions that the manifest denies from its private files and directories. An entry that is
/// missing or that this user cannot change is skipped.
/// @param selects  takes a path below `root`; null: all. It must exclude what lies behind a symbolic link.
void restrict_private(const manifest::Manifest& manifest, const std::filesystem::path& root,
                      const std::function<bool(const std::string&)>& selects = nullptr);

/// Closes a directory in which private content is about to be written to all other users. Throws Error
/// (kFileSystem) if its file system cannot do that.
void protect_directory(const manifest::Manifest& manifest, const std::filesystem::path& directory);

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
