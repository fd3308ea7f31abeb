#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hashing/piece_hasher.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::manifest {

/// The whole manifest, in the canonical form of bencoding.
/// @param chunk_index  see chunk_index_of(); empty: none
std::string write_manifest(const CreateOptions& options, const CreatePlan& plan,
                           const hashing::PieceHashes& hashes, std::string_view chunk_index);

/// "HOST:PORT" or "[IPV6]:PORT" in two; nothing where it is neither.
std::optional<std::pair<std::string, std::uint16_t>> split_node(std::string_view node);

}  // namespace shoal::manifest
