#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/content/existing_content.hpp"
#include "hashing/content.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Of pieces that are not good: which of their blocks of 16 KiB are there, as far as can be told. Only the
/// piece's hash is proof.
using HeldBlocks = std::map<std::uint32_t, std::vector<bool>>;

struct HeldContent {
    std::vector<bool> pieces;  ///< one element a piece: it was verified
    HeldBlocks blocks;
    StampsByPath
        stamps{};  ///< that the files have unless another program has changed them since they were hashed
};

/// What reuse_chunks() need not find out by reading.
struct KnownContent {
    std::vector<bool> pieces;    ///< that are good; empty: none
    std::string older_manifest;  ///< which the older version matches; empty: none
    /// The paths that belong to the older version, if its directory also holds other data.
    std::optional<std::vector<std::string>> older_files = std::nullopt;
    bool has_partial = false;  ///< the new files may hold chunks that an abandoned download received
    StampsByPath stamps{};     ///< of the new files
    /// Older files that the new version has unchanged, by their paths on disk. They are not read for chunks.
    manifest::PathSet kept_files{};
};

/// Returns the files of an older version, or `only` those, in the order in which a manifest has them.
/// @param except  paths on disk
hashing::Content older_content(const std::filesystem::path& from,
                               const std::optional<std::vector<std::string>>& only,
                               const manifest::PathSet& except = {});

/// What a machine with the older version fetches of this one, in bytes; blocks that are new only in part add
/// a little. Nothing where the chunk indexes of the two do not tell.
std::optional<std::uint64_t> bytes_to_fetch(const std::string& manifest_bytes,
                                            const std::string& older_manifest_bytes);

/// Fills `to`, which copy_content() has made or an interrupted download has left, with what the older
/// version at `from` has elsewhere: behind a byte that was put in front, or in a file of another name. Chunks
/// that both versions have are found by the manifest's chunk index. A wrong index costs time, and blocks that
/// are fetched for nothing. Throws Error: kFileSystem where `to` cannot be written, kInterrupted.
/// @param wanted  may name fewer files than `manifest_bytes`; the others are not touched
HeldContent reuse_chunks(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                         const std::filesystem::path& from, const std::filesystem::path& to,
                         const manifest::CreateProgressFunction& progress, const KnownContent& known = {});

}  // namespace shoal::client
