#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "client/mirror/cache/blob_id.hpp"
#include "sources/rate_limit.hpp"
#include "sources/remote_file.hpp"

namespace shoal::mirror {

struct Counters {
    std::atomic<std::uint64_t> upstream_bytes = 0;
    std::atomic<std::uint64_t> peer_bytes = 0;
    std::atomic<std::uint64_t> cache_bytes = 0;
    std::atomic<std::uint64_t> digest_failures = 0;
    std::atomic<std::uint64_t> damaged_pieces = 0;  ///< in the cache
    sources::RateLimit upstream_limit;              ///< applies to `upstream_bytes`
};

/// Returns a RemoteBlob::file whose requests go through `send`.
sources::RemoteFile file_behind(std::string label, sources::SendGet send);

/// A blob that the upstream has allowed one client to read.
struct RemoteBlob {
    BlobId id;
    std::string source;                       ///< UPSTREAM/REPOSITORY[/PATH], for people
    std::optional<sources::RemoteFile> file;  ///< requests it on behalf of that client
    std::string repository{};                 ///< its URL, which the blobs of one image or model share
    // For a segment:
    std::optional<sources::Version> object{};
    std::uint64_t offset = 0;  ///< in that object

    /// Passes the bytes from `begin` up to `end` to `sink`. Retries and throws as sources::download().
    void download(std::uint64_t begin, std::uint64_t end, Counters& counters, const hashing::ByteSink& sink,
                  const sources::Stopped& stopped) const;
};

}  // namespace shoal::mirror
