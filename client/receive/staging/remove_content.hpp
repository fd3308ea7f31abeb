#pragma once

#include <filesystem>

#include "manifest/manifest.hpp"

namespace shoal::client {

/// Deletes the manifest's files below `path`, the content's root, and the folders that are empty then.
/// What is not in the manifest stays, and what cannot be deleted too.
/// @return 0, or the errno of a file that is left
int remove_content(const manifest::Manifest& manifest, const std::filesystem::path& path);

/// Lets their owner delete the entries of the content's directories, and the content itself, as a read-only
/// release needs.
void allow_removal(const manifest::Manifest& manifest, const std::filesystem::path& path);

}  // namespace shoal::client
