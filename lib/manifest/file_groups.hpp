#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hashing/chunks/chunk_index.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/create.hpp"

/// A release or a push divides its files into groups, and pads each group to a piece boundary (BEP 47). A
/// file that is added, changed or deleted then changes only the pieces of its own group.
namespace shoal::manifest {

/// Returns the files with padding after each group. A file of at least half a piece is a group of its own.
/// Smaller files form groups of about two pieces, whose ends depend only on the last file's path and size.
/// Content of at most one piece gets no padding.
std::vector<FileEntry> pad_groups(std::vector<FileEntry> files, std::uint32_t piece_size);

/// Fewer bytes are hashed so quickly that a draft would save no time.
inline constexpr std::uint64_t kMinDraftBytes = 32U << 20;

/// Takes the place of hashing::hash_pieces(), and also gets a draft of the manifest (draft.hpp). Only the
/// pieces that have a placeholder there must be hashed; the others have their cached hashes.
using DraftHasher =
    std::function<hashing::PieceHashes(std::string draft, hashing::Content, const hashing::HashProgress&)>;

/// The hashes of the groups of an earlier manifest.
struct HashCache {
    struct Group {
        std::vector<hashing::Sha1Digest> pieces;
        std::vector<chunks::Chunk> chunks;  ///< offsets count from the start of the group; empty: not cut
        std::string first_path{};
        bool changed = false;  ///< this process has read it, or found it at another path
    };

    chunks::ChunkSizes sizes;
    std::map<std::string, Group> groups;  ///< by a digest of the files' versions
    DraftHasher
        on_miss{};  ///< is used once, if it lacks all groups or kMinDraftBytes, and no index is wanted
};

struct ContentHashes {
    hashing::PieceHashes pieces;
    chunks::ChunkIndex index;  ///< complete only with CreateOptions::chunk_index
    bool drafted = false;      ///< HashCache::on_miss was used
};

/// Sets WalkedFile::cached for the files with bytes whose group is in the cache.
void mark_cached_groups(const CreatePlan& plan, Walk& walk, const HashCache& cache);

/// Hashes the files of a plan. With a cache it reads only the groups that are not in it, and leaves exactly
/// this content's groups there. Throws Error as create_manifest().
ContentHashes hash_plan(const CreateOptions& options, const CreatePlan& plan, const Walk& walk,
                        HashCache* cache, const CreateProgressFunction& progress);

}  // namespace shoal::manifest
