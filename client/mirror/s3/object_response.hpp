#pragma once

#include <functional>

#include "client/mirror/cache/cache_entry.hpp"
#include "client/mirror/web/blob_response.hpp"
#include "client/mirror/web/exchange.hpp"

namespace shoal::mirror {

/// One version of an object that the store has allowed a client to read.
struct StoredObject {
    sources::RemoteFile file;
    sources::Version version;
    std::string identity;  ///< the same on all hosts, and only for this version

    /// Each segment is a blob of its own, so the fleet downloads and keeps only those that somebody reads.
    /// Hosts meet in one swarm because they derive the same name, so this is part of the protocol.
    [[nodiscard]] RemoteBlob segment_at(std::uint64_t offset) const;
};

/// Sends a range of an object, each piece as soon as it has arrived. What the cache cannot supply comes from
/// the store.
class ObjectResponse {
  public:
    /// May return an empty handle.
    using Open = std::function<BlobHandle(const RemoteBlob&)>;

    /// @param client  has a prepared head
    ObjectResponse(Exchange& client, ByteRange range, Counters& counters)
        : client_(client), range_(range), counters_(counters), position_(range.begin) {}

    /// Throws as RemoteBlob::download() and Exchange::send().
    void send(const StoredObject& object, const Open& open);

  private:
    struct Segment {
        RemoteBlob remote;
        std::uint64_t end = 0;  ///< of the range in it, as an offset in the object
        BlobHandle handle{};
        std::shared_ptr<void> request{};
    };

    [[nodiscard]] Segment open_segment(const StoredObject& object, std::uint64_t offset,
                                       const Open& open) const;
    /// Returns false if the cache cannot supply the piece at the position.
    bool send_piece(const Segment& segment);
    void send_bytes(std::string_view bytes);

    Exchange& client_;
    const ByteRange range_;
    Counters& counters_;
    std::uint64_t position_;
};

}  // namespace shoal::mirror
