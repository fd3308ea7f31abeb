#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/mirror/cache/blob_id.hpp"
#include "client/swarm/piece_checksums.hpp"
#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// Reads one piece into `bytes`, and returns whether it has its checksum.
bool read_intact_piece(int file, const BlobId& id, std::uint32_t piece, client::PieceChecksums& checksums,
                       std::string& bytes);

/// Finds damage in the ranges of a complete blob. The first check of a piece compares all of it with its
/// checksum. Later ones read only the blocks of their range, and use a faster hash. For any thread.
class RangeCheck {
  public:
    RangeCheck(BlobId id, std::shared_ptr<client::PieceChecksums> checksums)
        : id_(std::move(id)), checksums_(std::move(checksums)) {}

    /// Returns the bytes of a range within one piece, or none if they are damaged. They are valid until this
    /// thread's next call.
    std::string_view read(int file, std::uint64_t begin, std::uint64_t end);

  private:
    const BlobId id_;
    const std::shared_ptr<client::PieceChecksums> checksums_;
    Mutex mutex_;
    std::map<std::uint32_t, std::vector<std::uint32_t>> block_hashes_ SHOAL_GUARDED_BY(mutex_);  ///< by piece
};

}  // namespace shoal::mirror
