#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include "client/mirror/cache/piece_feed.hpp"
#include "client/receive/transfer.hpp"

namespace shoal::mirror {

/// Keeps the pieces of an incomplete blob coming: it applies the FetchRule to the blob's Transfer. For the
/// main thread.
class BlobSupply {
  public:
    /// @param remote  without `file`, only peers supply the blob
    /// @param lease  the key of the lease; empty if the blob is not shared
    BlobSupply(CacheContext& context, client::Transfer& transfer, RemoteBlob remote,
               const std::shared_ptr<BlobFile>& file, std::shared_ptr<client::PieceChecksums> checksums,
               std::string lease, TimePoint now);
    BlobSupply(const BlobSupply&) = delete;
    BlobSupply& operator=(const BlobSupply&) = delete;
    ~BlobSupply();

    [[nodiscard]] client::DraftHooks hooks() const;
    /// Uses the credentials of a later request from now on, because tokens expire.
    void set_remote(const RemoteBlob& remote) { remote_ = remote; }
    /// Lets a new blob go first if it is much smaller. Within one image or model, the order gains nothing.
    void yield_to(const RemoteBlob& other, const std::shared_ptr<BlobFile>& file, TimePoint now);
    void handle(const client::Event& event);
    void work(TimePoint now);

  private:
    void prefer_next_pieces();
    void update_facts(TimePoint now);
    void set_fetching(bool fetch);
    /// Returns whether this host holds the second lease.
    bool use_second_lease(TimePoint now);

    CacheContext& context_;
    client::Transfer& transfer_;
    RemoteBlob remote_;
    const std::shared_ptr<BlobFile> file_;
    const std::shared_ptr<PieceFeed> feed_;
    const std::string lease_;
    const std::string second_lease_;

    FetchRule rule_;
    FetchFacts facts_;
    bool announced_ = false;
    std::stop_source fetching_{std::nostopstate};
    bool checked_ = false;
    bool is_behind_ = false;  ///< peers have many pieces that this host lacks
    std::uint32_t preferred_from_ = 0;
    std::uint32_t preferred_ = 0;
    std::uint64_t received_ = 0;
    TimePoint last_progress_;
    TimePoint next_decision_{};
};

}  // namespace shoal::mirror
