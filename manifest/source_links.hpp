#pragma once

#include <filesystem>

#include "manifest/content_walk.hpp"

/// Rules for the symbolic links in content from which a manifest is made.
namespace shoal::manifest {

/// Checks whether `root` is in the `snapshots` directory of a Hugging Face cache and `link` points to a file
/// in the `blobs` directory beside that.
bool is_hugging_face_blob(const std::filesystem::path& root, const std::filesystem::path& link);

/// Takes a walk that has all its links among the tree entries, and adds to its files those links that other
/// clients can create. libtorrent replaces any other link by a link to itself. A link remains a tree entry
/// only if the file list cannot give its exact text. Warns about links whose target is left out.
void separate_links(Walk& walk, const std::filesystem::path& root);

}  // namespace shoal::manifest
