#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Existing files that certainly differ from a manifest, and probably have none of its pieces. Reading or
/// copying all of such a file would only delay the download.
struct RewrittenFiles {
    std::set<std::string> paths;
    std::vector<bool> pieces;  ///< for each piece of the manifest, whether it is inside one of these files
};

/// Hashes a few pieces of each file below `root` that has at least two. It finds no file unless the manifest
/// is of v1 alone. Throws Error (kInterrupted).
/// @param skipped  pieces whose files are of no interest; empty: none
RewrittenFiles find_rewritten_files(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                                    const std::filesystem::path& root, const std::vector<bool>& skipped,
                                    const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client
