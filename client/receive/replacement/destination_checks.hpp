#pragma once

#include <filesystem>

#include "client/receive/replacement/replacement_rules.hpp"
#include "client/receive/replacement/tree_listing.hpp"

namespace shoal::client {

/// Follows `path` while it is a symbolic link. Throws Error (kFileSystem) if the target is missing, as on a
/// disk that is not mounted, if it is the root directory, or if a link is_untrusted().
std::filesystem::path follow_destination(std::filesystem::path path);

/// Throws Error (kFileSystem) for a replacement that is probably a mistake: that of a home directory or a
/// directory above one, or that of a non-empty directory by a file or by an empty one.
void refuse_likely_mistake(const std::filesystem::path& destination, const TreeListing& source,
                           const ReplacementRules& rules);

}  // namespace shoal::client
