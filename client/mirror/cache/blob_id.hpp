#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sources/file_digest.hpp"

namespace shoal::mirror {

/// Accepts "sha256:", "sha512:" or "git-sha1:", followed by the lower-case hex digits of such a hash.
/// Returns kNone for other text.
sources::FileDigest::Kind kind_of(std::string_view digest);
inline bool is_digest(std::string_view text) {
    return kind_of(text) != sources::FileDigest::Kind::kNone;
}

/// Begins the name of a segment of an object. A hash of its location and version follows, not of its content.
inline constexpr std::string_view kSegmentPrefix = "segment:";

struct BlobId {
    std::string digest;
    std::uint64_t size = 0;
    /// The upstream whose blobs are kept apart from all others; empty for the shared ones.
    std::string scope{};

    bool operator==(const BlobId&) const = default;
    /// Only the checksums of its pieces protect a segment, so it is shared only in a closed fleet.
    [[nodiscard]] bool is_segment() const { return digest.starts_with(kSegmentPrefix); }
    /// Identifies it in the cache.
    [[nodiscard]] std::string key() const { return scope.empty() ? digest : digest + ' ' + scope; }
    [[nodiscard]] std::string file_name() const;
    /// A piece reaches clients and peers only when it is complete, so smaller blobs have smaller pieces.
    [[nodiscard]] std::uint64_t piece_size() const;
    [[nodiscard]] std::uint32_t pieces() const;
    /// Where the piece begins; the size for any later one than the last.
    [[nodiscard]] std::uint64_t offset_of(std::uint32_t piece) const;
    /// Returns the blob's draft manifest. Hosts meet in one swarm because they all derive the same info-hash,
    /// so this function and piece_size() are part of the protocol.
    /// @param swarm  distinguishes several swarms of one blob
    [[nodiscard]] std::string manifest(const std::vector<std::string>& trackers,
                                       const std::string& swarm) const;
};

}  // namespace shoal::mirror
