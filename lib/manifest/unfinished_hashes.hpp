#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/mutex.hpp"
#include "hashing/algorithm.hpp"
#include "hashing/chunks/chunk_index.hpp"

namespace shoal::manifest {

/// The hashes that a run has computed so far, from which the next run continues if this one is interrupted.
/// For any thread.
class UnfinishedHashes {
  public:
    struct Group {
        std::vector<hashing::Sha1Digest> pieces;  ///< with placeholders (draft.hpp) for those not yet hashed
        chunks::ChunkIndex index{};               ///< the first chunks of the group
    };
    /// By the keys of HashCache::groups, so a file that has changed finds nothing here.
    using Groups = std::map<std::string, Group>;

    [[nodiscard]] Groups groups() const {
        const Lock lock(mutex_);
        return groups_;
    }
    void replace(Groups groups) {
        const Lock lock(mutex_);
        groups_ = std::move(groups);
    }

    // These two ignore a group that replace() did not name.
    void add_piece(const std::string& key, std::size_t piece, const hashing::Sha1Digest& digest) {
        const Lock lock(mutex_);
        const auto group = groups_.find(key);
        if (group == groups_.end()) return;
        group->second.pieces.at(piece) = digest;
        ++additions_;
    }
    void add_chunk(const std::string& key, const chunks::Chunk& chunk) {
        const Lock lock(mutex_);
        const auto group = groups_.find(key);
        // Two hard links to one file have the same key, and report the same chunks.
        if (group == groups_.end() || group->second.index.size() != chunk.offset) return;
        group->second.index.chunks.push_back(chunk);
        ++additions_;
    }
    [[nodiscard]] std::uint64_t additions() const {
        const Lock lock(mutex_);
        return additions_;
    }

  private:
    mutable Mutex mutex_;
    Groups groups_ SHOAL_GUARDED_BY(mutex_);
    std::uint64_t additions_ SHOAL_GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::manifest
