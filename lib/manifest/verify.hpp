#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

/// Comparing content on disk with a manifest.
namespace shoal::manifest {

struct VerifyReport {
    Manifest manifest;
    std::uint32_t pieces_good = 0;
    std::vector<PieceRange> bad_pieces;
    std::vector<FileDifference> files;  ///< only those that differ
    std::vector<std::string> extra;     ///< see extra_paths(); with Match::kExact they are in `files` too
    /// Of files whose layer the manifest lacks: as the content has it, where it matches the file's root.
    PieceLayers found_layers;
    [[nodiscard]] bool matches() const { return files.empty() && bad_pieces.empty(); }
};

/// Hashes `path` as `manifest_bytes` says: the file itself, the folder itself, or the folder that it is in.
/// A hybrid is checked against both its v1 and its v2 hashes. A v2 file without a piece layer is right or
/// wrong as a whole. Throws Error: kBadTorrent for the manifest, kFileSystem where `path` is not there at
/// all. Content that differs is the report's matter, no error.
VerifyReport verify_content(std::string_view manifest_bytes, std::string_view source_name,
                            const std::filesystem::path& path, unsigned threads,
                            const CreateProgressFunction& progress, Match match = Match::kTree);

}  // namespace shoal::manifest
