#pragma once

#include <string>
#include <vector>

#include "client/push/source/push_options.hpp"
#include "client/receive/replacement/replacement_rules.hpp"
#include "client/receive/replacement/tree_listing.hpp"

/// What the hosts need to know about the source besides its manifest.
namespace shoal::client::push {

ReplacementRules replacement_rules(const PushOptions& options);

/// Returns the modes and times that the hosts are to set. Throws Error (kFileSystem).
TreeListing read_attributes(const PushOptions& options, const manifest::Manifest& manifest,
                            const manifest::Walk& walk);

/// Excludes the files in the source that receive this process's output, which would change during the push.
/// @return those files
std::vector<std::string> exclude_own_output(manifest::CreateOptions& create);

}  // namespace shoal::client::push
