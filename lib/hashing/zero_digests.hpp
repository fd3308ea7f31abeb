#pragma once

#include <cstddef>
#include <map>
#include <utility>

#include "common/base/mutex.hpp"
#include "hashing/algorithm.hpp"

namespace shoal::hashing {

/// The digests of runs of zeros, each computed once. For any thread.
class ZeroDigests {
  public:
    Sha1Digest sha1(std::size_t bytes);
    /// Returns the root of a tree (BEP 52) over `bytes` zeros that is `width` leaves wide. With a width of 1,
    /// that is the SHA-256 of one block.
    Sha256Digest root(std::size_t bytes, std::size_t width);

  private:
    Mutex mutex_;
    std::map<std::size_t, Sha1Digest> sha1_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::pair<std::size_t, std::size_t>, Sha256Digest> roots_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::hashing
