#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "client/mirror/cache/blob_id.hpp"
#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// The length and the hash of a blob's first bytes.
using Prefix = std::pair<std::uint64_t, std::string>;

/// Records the bytes that clients may have received from copies that were never verified. A hub client keeps
/// such bytes, asks for the rest, and checks nothing.
///
/// Each record is the name of an empty file, so it survives a crash and needs no free block. For any thread.
class SentPrefixes {
  public:
    /// Throws Error (kFileSystem).
    explicit SentPrefixes(std::filesystem::path directory);

    [[nodiscard]] std::set<Prefix> of(const BlobId& blob) const;
    /// Either prefix may have the length 0, which stands for none.
    void replace(const BlobId& blob, const Prefix& before, const Prefix& after);
    /// The record that remains of a prefix that has proved wrong.
    static Prefix wrong(const BlobId& blob) { return {blob.size, "wrong"}; }

  private:
    const std::filesystem::path directory_;
    mutable Mutex mutex_;
    std::map<std::string, std::set<Prefix>> prefixes_ SHOAL_GUARDED_BY(mutex_);
    bool warned_ SHOAL_GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::mirror
