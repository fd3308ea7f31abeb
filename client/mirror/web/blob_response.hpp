#pragma once

#include <functional>
#include <optional>

#include "client/mirror/cache/cache_entry.hpp"
#include "client/mirror/web/route_context.hpp"

namespace shoal::mirror {

/// Parses a Range header (RFC 9110, 14.2). Returns nothing if it is to be ignored, and an empty range if it
/// cannot be satisfied.
std::optional<ByteRange> parse_range(std::string_view header, std::uint64_t size);

/// Sends a blob or a range of it while it arrives. The last byte waits until the whole blob has matched its
/// digest. If the cache fails, the same response continues from the upstream. Only a part of an
/// uncached blob may be unverified.
class BlobResponse {
  public:
    /// Throws HttpError if the range is refused.
    BlobResponse(Exchange& client, const BlobRequest& request, CacheContext& context);

    /// Whether the client wants only a little of a large blob, such as a header, and does not resume a
    /// download.
    [[nodiscard]] bool is_excerpt() const;
    /// Throws if the response cannot be completed.
    void send(BlobHandle handle);

  private:
    /// Returns the final state, after sending all hashed bytes but the last of the range.
    BlobFile::State send_from_cache(const BlobHandle& handle);
    void send_from_upstream(Verifier& verifier);
    void send_excerpt(std::uint64_t end);
    void send_checked(const BlobHandle& handle);
    void send_cached(const BlobHandle& handle, std::uint64_t end);
    /// Throws unless the client may combine this range with the bytes that it has.
    /// @param verified  the blob is verified, so no prefix should be undecided
    void require_good_prefix(bool verified) const;
    [[nodiscard]] HttpError mismatch() const;

    Exchange& client_;
    const BlobRequest& request_;
    const BlobId& id_;
    CacheContext& context_;
    const std::optional<ByteRange> asked_;
    const ByteRange range_;
    std::uint64_t position_;  ///< of the next byte to send
    std::string last_byte_;
};

}  // namespace shoal::mirror
