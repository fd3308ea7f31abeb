#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "hashing/chunks/chunk_index.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/create.hpp"
#include "manifest/unfinished_hashes.hpp"

/// A release or a push divides its files into groups, and pads each group to a piece boundary (BEP 47). A
/// file that is added, changed or deleted then changes only the pieces of its own group.
namespace shoal::manifest {

/// Returns the files with padding after each group. A file of at least half a piece is a group of its own.
/// Smaller files form groups of about two pieces, whose ends depend only on the last file's path and size.
/// Content of at most one piece gets no padding.
std::vector<FileEntry> pad_groups(std::vector<FileEntry> files, std::uint32_t piece_size);

/// Fewer bytes are hashed so quickly that a draft would save no time.
inline constexpr std::uint64_t kMinDraftBytes = 32U << 20;

/// Takes the place of hashing::hash_pieces(), and also gets a draft of the manifest (draft.hpp). The pieces
/// that are skipped have their cached hashes there.
using DraftHasher = std::function<hashing::PieceHashes(
    std::string draft, hashing::Content, const hashing::HashOptions&, const hashing::HashProgress&)>;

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
    /// Of the groups that are being hashed. It is never null.
    std::shared_ptr<UnfinishedHashes> unfinished = std::make_shared<UnfinishedHashes>();
    /// Is used once, unless an index is wanted: if the cache lacks all groups or kMinDraftBytes, or if an
    /// interrupted run is continued.
    DraftHasher on_miss{};
    /// Is asked about the content that has to be read. If it returns true, that content gets no chunk ids.
    std::function<bool(const hashing::Content&)> is_all_new{};
    bool padded = true;  ///< false: all files are one group, and the manifest is the same as without a cache
    bool resumed = false;  ///< the last manifest has hashes from an interrupted run

    /// After a manifest was created: leaves in `unfinished` only the chunks that a later pass can continue.
    void forget_finished() const;
};

struct ContentHashes {
    hashing::PieceHashes pieces;
    chunks::ChunkIndex index;  ///< complete only with CreateOptions::chunk_index
    bool drafted = false;      ///< HashCache::on_miss was used
};

/// Sets WalkedFile::cached for the files with bytes whose group is in the cache.
void mark_cached_groups(const CreatePlan& plan, Walk& walk, const HashCache& cache);

/// See limit_unfinished().
void limit_unfinished_groups(const CreatePlan& plan, const Walk& walk, UnfinishedHashes& unfinished,
                             const std::function<std::uint64_t(const WalkedFile&)>& valid_bytes);

/// Hashes the files of a plan. With a cache it reads only what that lacks, and leaves exactly this content's
/// groups there. Throws Error as create_manifest().
ContentHashes hash_plan(const CreateOptions& options, const CreatePlan& plan, const Walk& walk,
                        HashCache* cache, const CreateProgressFunction& progress);

}  // namespace shoal::manifest
