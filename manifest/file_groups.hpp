#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hashing/chunks/chunk_index.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/create.hpp"

/// A channel's release divides its files into groups, and pads each group to a piece boundary (BEP 47). A
/// file that is added, changed or deleted then changes only the pieces of its own group.
namespace shoal::manifest {

/// Returns the files with padding after each group. A file of at least half a piece is a group of its own.
/// Smaller files form groups of about two pieces, whose ends depend only on the last file's path and size.
/// Content of at most one piece gets no padding.
std::vector<FileEntry> pad_groups(std::vector<FileEntry> files, std::uint32_t piece_size);

/// The hashes of the groups of an earlier release.
struct HashCache {
    struct Group {
        std::vector<hashing::Sha1Digest> pieces;
        std::vector<chunks::Chunk> chunks;  ///< offsets count from the start of the group
    };

    chunks::ChunkSizes sizes;
    std::map<std::string, Group> groups;  ///< by a digest of the files' versions
};

struct GroupedHashes {
    hashing::PieceHashes hashes;
    std::string chunk_index;
};

/// Hashes the groups that are not in the cache, and leaves exactly this content's groups in it. Throws Error
/// as create_manifest().
/// @param content  has one file for each of the plan's files
GroupedHashes hash_groups(const CreatePlan& plan, const hashing::Content& content,
                          const FileVersions& version_of, HashCache& cache, unsigned threads,
                          const CreateProgressFunction& progress);

}  // namespace shoal::manifest
