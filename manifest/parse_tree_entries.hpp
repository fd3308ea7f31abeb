#pragma once

#include <libtorrent/bdecode.hpp>
#include <string_view>
#include <vector>

#include "manifest/manifest.hpp"

namespace shoal::manifest {

/// Parses the list under kTreeKey. Throws Error (kBadTorrent) if a path is unsafe or conflicts with `files`,
/// or if a link could resolve to something outside the content.
std::vector<TreeEntry> parse_tree_entries(const lt::bdecode_node& list, const std::vector<FileEntry>& files,
                                          std::string_view source_name);

}  // namespace shoal::manifest
