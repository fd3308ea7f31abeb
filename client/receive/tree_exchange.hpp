#pragma once

#include <filesystem>

#include "client/receive/tree_survey.hpp"

namespace shoal::client {

/// Two unused names in a private directory on the destination's file system.
struct ExchangePaths {
    /// The new version passes through here. A killed process may leave entries of both versions.
    std::filesystem::path transit;
    std::filesystem::path old;  ///< receives what is replaced, with its relative paths
};

/// Moves the tree `staged` to `destination`, and deletes nothing. That is one rename unless the survey has
/// merged directories. If a rename fails, the earlier ones are undone and it throws Error (kFileSystem).
void exchange_trees(const std::filesystem::path& staged, const std::filesystem::path& destination,
                    const ExchangePaths& paths, const TreeListing& listing, const TreeSurvey& survey);

}  // namespace shoal::client
