#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/push/source/push_options.hpp"
#include "manifest/file_groups.hpp"

/// Finds and names source files whose bytes have changed while their stamps have not. That is either a write
/// through a mapping or damage to the disk, and the origin cannot tell which.
namespace shoal::client::push {

/// A copy of the piece hashes in a cache.
class EarlierHashes {
  public:
    explicit EarlierHashes(const manifest::HashCache& cache);

    /// Throws StaleHashes if files with the same stamps have other hashes in `cache`.
    void require_same(const manifest::HashCache& cache, const manifest::Walk& walk,
                      std::uint32_t piece_size) const;

  private:
    std::map<std::string, std::vector<hashing::Sha1Digest>> pieces_;
};

/// Returns the paths on disk of the files that have bytes in a piece.
/// @param first  the path of the file from which the pieces are counted; empty: the first one
std::vector<std::string> files_in_piece(const manifest::Walk& walk, std::uint32_t piece_size,
                                        std::uint64_t piece, const std::string& first = {});

}  // namespace shoal::client::push
