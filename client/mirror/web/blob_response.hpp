#pragma once

#include <functional>
#include <optional>

#include "client/mirror/cache/cache_entry.hpp"
#include "client/mirror/web/exchange.hpp"

namespace shoal::mirror {

struct ByteRange {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    bool operator==(const ByteRange&) const = default;
};

/// Parses a Range header (RFC 9110, 14.2). Returns nothing if it is to be ignored, and an empty range if it
/// cannot be satisfied.
std::optional<ByteRange> parse_range(std::string_view header, std::uint64_t size);

/// The result of a route for a GET that the upstream has authorised.
struct BlobRequest {
    RemoteBlob remote;
    bool may_share = false;
    bool client_verifies = false;
    bool upstream_failed = false;  ///< an earlier answer has authorised it
};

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
    void send_cached(const BlobHandle& handle, std::uint64_t end);
    /// Sends the head unless that has been done, and then these bytes.
    void send_bytes(std::string_view bytes = {});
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
