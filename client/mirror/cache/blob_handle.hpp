#pragma once

#include <memory>

#include "client/mirror/cache/blob_file.hpp"
#include "client/mirror/cache/range_check.hpp"
#include "client/mirror/cache/remote_blob.hpp"

namespace shoal::mirror {

/// One response's access to a blob in the cache.
struct BlobHandle {
    std::shared_ptr<BlobFile> file;  ///< null if the blob is not cached
    std::shared_ptr<void> pin;       ///< prevents the eviction of the blob
    bool hit = false;                ///< the blob was complete before the request
    /// If it is set, the blob is not being verified, and only read() may supply its bytes.
    std::shared_ptr<RangeCheck> check{};

    /// Passes stored bytes from `begin` up to `end` to `sink`, and stops before any that are damaged. It
    /// copies them, because bytes that are sent from a file could still change on their way.
    /// @return the offset that it has reached
    std::uint64_t read(std::uint64_t begin, std::uint64_t end, Counters& counters,
                       const hashing::ByteSink& sink) const;
};

}  // namespace shoal::mirror
