#pragma once

#include <filesystem>

#include "client/receive/replacement/exchange_plan.hpp"

namespace shoal::client {

/// Two unused names in a private directory on the destination's file system.
struct ExchangePaths {
    /// The new version passes through here. A killed process may leave entries of both versions.
    std::filesystem::path transit;
    std::filesystem::path old;  ///< receives what is replaced, with its relative paths
};

/// Moves the planned entries of `staged` to `destination`, and deletes nothing. If a rename fails, the
/// earlier ones are undone and it throws Error (kFileSystem).
void exchange_trees(const std::filesystem::path& staged, const std::filesystem::path& destination,
                    const ExchangePaths& paths, const ExchangePlan& plan);

}  // namespace shoal::client
