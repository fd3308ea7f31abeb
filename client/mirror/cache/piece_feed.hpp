#pragma once

#include <atomic>
#include <memory>
#include <set>
#include <vector>

#include "client/mirror/cache/blob_file.hpp"
#include "client/mirror/cache/cache_context.hpp"
#include "client/mirror/cache/fetch_pause.hpp"
#include "client/swarm/piece_checksums.hpp"

namespace shoal::mirror {

/// Carries the missing pieces of a blob from the upstream to the session, and pauses the download while the
/// disk is behind or a smaller blob needs the link. For any thread.
class PieceFeed {
  public:
    struct Piece {
        std::uint32_t index = 0;
        std::vector<char> bytes{};
    };

    PieceFeed(BlobId id, std::shared_ptr<BlobFile> file, std::shared_ptr<client::PieceChecksums> checksums,
              const CacheContext& context);

    /// Downloads until no piece is missing or `stopped` returns true. A failure abandons the file.
    void fetch(const RemoteBlob& remote, const sources::Stopped& stopped);
    /// Another blob begins to arrive; see FetchPause.
    void yield_to(std::uint64_t size, std::weak_ptr<const BlobFile> other, TimePoint now);
    /// Returns the pieces that have been downloaded since the last call.
    std::vector<Piece> take();
    /// The session has written or rejected a piece, from this feed or from a peer.
    void on_hashed(std::uint32_t piece, bool accepted);
    /// Returns whether fetch() should start again: one of its pieces was rejected, peers have overtaken
    /// it, or a response waits elsewhere.
    bool take_restart() { return restart_.exchange(false); }
    [[nodiscard]] std::uint64_t received() const { return received_; }

  private:
    [[nodiscard]] std::optional<std::uint32_t> next_requested();
    [[nodiscard]] bool is_missing(std::uint32_t piece);
    void fetch_range(const RemoteBlob& remote, std::uint32_t first, std::uint32_t end,
                     const sources::Stopped& stopped);
    void push(Piece piece, const sources::Stopped& stopped);
    /// @param began  when the download of the last piece began
    void wait_for_smaller_blobs(TimePoint began, const sources::Stopped& stopped);

    const BlobId id_;
    const std::shared_ptr<BlobFile> file_;
    const std::shared_ptr<client::PieceChecksums> checksums_;
    const std::shared_ptr<Counters> counters_;
    const std::shared_ptr<WakeEvent> wake_;
    std::atomic<std::uint64_t> received_ = 0;
    std::atomic<bool> restart_ = false;

    Mutex mutex_;
    Condition stored_;
    std::vector<Piece> ready_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::uint32_t> unwritten_ SHOAL_GUARDED_BY(mutex_);
    int duplicates_in_a_row_ SHOAL_GUARDED_BY(mutex_) = 0;
    FetchPause pause_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
