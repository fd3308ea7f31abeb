#pragma once

#include <cstdint>
#include <libtorrent/bdecode.hpp>
#include <string_view>
#include <vector>

#include "manifest/manifest.hpp"

namespace shoal::manifest {

/// No file is larger: 16 TiB less 16 KiB. libtorrent counts twice its blocks in 31 bits.
inline constexpr std::uint64_t kMaxFileBytes = ((std::uint64_t{1} << 30) - 1) * 16384 - 1;

struct ParsedFiles {
    std::vector<FileEntry> files;
    std::vector<std::string_view> roots;  ///< v2: one a file
};

/// v1 "files".
ParsedFiles parse_v1_files(const lt::bdecode_node& list, std::string_view source_name);
/// v1 "length", in the info dictionary itself.
ParsedFiles parse_v1_single(const lt::bdecode_node& info, std::string_view name,
                            std::string_view source_name);
/// v2 "file tree".
ParsedFiles parse_file_tree(const lt::bdecode_node& tree, std::string_view source_name);

/// Two entries for one path, or a file where another has a folder. Throws Error (kBadTorrent).
void check_paths_differ(const std::vector<FileEntry>& files, std::string_view source_name);
/// Throws Error (kBadTorrent) unless `name` may be an element of a path.
void check_element(std::string_view name, std::string_view source_name);

/// Parses the list under kTreeKey. Throws Error (kBadTorrent) if a path is unsafe or conflicts with `files`,
/// or if a link could resolve to something outside the content.
std::vector<TreeEntry> parse_tree_entries(const lt::bdecode_node& list, const std::vector<FileEntry>& files,
                                          std::string_view source_name);

}  // namespace shoal::manifest
