#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// A draft is a v1 manifest with a placeholder for every piece hash. It can be written before the content is
/// read, so that a transfer starts at once. The functions throw Error (kBadTorrent).
namespace shoal::manifest {

inline constexpr std::string_view kPlaceholderHash = "shoal: not yet known";

/// Replaces the hashes of a valid v1 manifest by as many others.
std::string with_piece_hashes(std::string manifest, std::string_view hashes);
std::string draft_of(std::string manifest);

/// @param hashes  of all pieces
inline std::string_view piece_hash(std::string_view hashes, std::size_t piece) {
    return hashes.substr(piece * kPlaceholderHash.size(), kPlaceholderHash.size());
}

inline bool is_placeholder(std::string_view hashes, std::size_t piece) {
    return piece_hash(hashes, piece) == kPlaceholderHash;
}

}  // namespace shoal::manifest
