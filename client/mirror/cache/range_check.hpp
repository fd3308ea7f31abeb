#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/mirror/cache/blob_id.hpp"
#include "client/swarm/piece_checksums.hpp"
#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// Returns the bytes, which are in `buffer`, or none if they cannot all be read.
std::string_view read_range(int file, std::uint64_t begin, std::uint64_t end, std::string& buffer);
/// The same for one piece, which must have its checksum.
std::string_view read_intact_piece(int file, const BlobId& id, std::uint32_t piece,
                                   client::PieceChecksums& checksums, std::string& buffer);

/// Finds damage in the ranges of a complete blob. The first check of a piece compares all of it with its
/// checksum. Later ones read only the blocks of their range, and use a faster hash. For any thread.
class RangeCheck {
  public:
    RangeCheck(BlobId id, std::shared_ptr<client::PieceChecksums> checksums)
        : id_(std::move(id)), checksums_(std::move(checksums)) {}

    /// Returns the bytes from `begin` up to `end`, or none if any of them are damaged.
    std::string_view read(int file, std::uint64_t begin, std::uint64_t end, std::string& buffer);
    /// Whether read() has found damage since the last call of forget_damage().
    [[nodiscard]] bool found_damage() const { return found_damage_; }
    void forget_damage() { found_damage_ = false; }

  private:
    using Hashes = std::vector<std::uint32_t>;

    /// Returns null if the piece is damaged. The hashes never change.
    const Hashes* hashes_of(int file, std::uint32_t piece, std::string& buffer);

    const BlobId id_;
    const std::uint64_t piece_size_ = id_.piece_size();
    const std::shared_ptr<client::PieceChecksums> checksums_;
    std::atomic<bool> found_damage_ = false;
    Mutex mutex_;
    std::map<std::uint32_t, Hashes> block_hashes_ SHOAL_GUARDED_BY(mutex_);  ///< by piece
};

}  // namespace shoal::mirror
