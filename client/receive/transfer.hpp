#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/content/background_check.hpp"
#include "client/receive/destination.hpp"
#include "client/receive/staged_files.hpp"
#include "client/receive/store_seed.hpp"
#include "client/swarm/reannounce_rule.hpp"
#include "client/swarm/swarm.hpp"
#include "client/webseed/web_seeds.hpp"

namespace shoal::client {

/// Connects a Destination to a Swarm: it adds and removes the torrent, and handles its metadata, web seeds,
/// announces and flushes. Before a download resumes or is delivered, it checks that the staged files still
/// hold the verified pieces. The Engine passes its events on.
class Transfer {
  public:
    explicit Transfer(Destination& destination) : destination_(destination) {}

    [[nodiscard]] const DestinationRecord& record() const { return destination_.record(); }
    /// 0 while it is not in a swarm.
    [[nodiscard]] TorrentId id() const { return id_; }
    [[nodiscard]] bool is_joined() const { return id_ != 0; }

    /// Validates the metadata that a peer sent. Throws Error (kBadTorrent) if it is unsafe.
    static manifest::Manifest validate(const MetadataReceived& metadata, const std::string& label);
    /// Takes the result of Destination::reuse_job() for the next join(). Returns the verified pieces.
    std::vector<bool> start_from(ReusedContent reused);
    [[nodiscard]] bool has_reused() const { return blocks_.has_value(); }
    /// Compares the staged files with the record of an earlier run that had these pieces, for the next
    /// join().
    const StagedFiles& resume(const manifest::Manifest& manifest, const std::vector<bool>& have,
                              const ResumeRecord& record);
    /// Null unless it is resuming or downloading.
    [[nodiscard]] const StagedFiles* files() const { return files_.get(); }
    /// Adds the torrent, or lets one that has joined by its magnet link go on to the content.
    /// @param swarm     outlives this object
    /// @param spec      its paths and file choices come from the destination
    /// @param manifest  the parsed `spec.manifest`; null for a magnet link
    void join(Swarm& swarm, TorrentSpec spec, const manifest::Manifest* manifest = nullptr);
    void leave(bool delete_content = false);

    enum class Files {
        kIntact,
        kHashing,  ///< call poll_check() until that ends
        kDamaged,  ///< call leave_damaged(), and join again
    };
    /// Hashes the unchecked pieces in the background. Call it after join().
    /// @param manifest_bytes  has the hashes of those pieces
    void start_check(const std::string& manifest_bytes, const manifest::Manifest& manifest);
    /// Null unless pieces are being hashed.
    [[nodiscard]] const BackgroundCheck* check() const { return check_.get(); }
    Files poll_check();
    /// Checks a complete and flushed download. Throws Error if its files keep changing.
    Files check_for_delivery(const std::string& manifest_bytes, const manifest::Manifest& manifest);
    /// Checks an unfinished download after a pause or a failure, and returns whether it is kDamaged. Throws
    /// likewise.
    [[nodiscard]] bool is_damaged(const manifest::Manifest& manifest);
    /// Returns whether a change to the staged files would explain this failure.
    [[nodiscard]] static bool suggests_damage(const TorrentFailed& failure);
    /// The same for a wrong piece, for which the session would ban the peer that sent it.
    [[nodiscard]] bool suggests_damage(const PieceRejected&) const {
        return files_ && files_->written()->saw_change();
    }
    /// Returns the pieces for the next join(). Without any, the owner must open the staging directory again
    /// and hash what that holds.
    std::optional<std::vector<bool>> leave_damaged();
    /// Calls Destination::deliver(), once check_for_delivery() has returned kIntact.
    bool deliver(const manifest::Manifest& manifest, DeliveryOptions options);

    /// Also starts the store that a release was published from.
    /// @param on_store_failure  null unless the manifest is that of a signed release
    void start_web_seeds(WebSeedProber& prober, const std::string& manifest_bytes,
                         const manifest::Manifest& manifest, WebSeeds::OnFailure on_failure,
                         StoreSeed::OnFailure on_store_failure, WebSeeds::TimePoint now);
    [[nodiscard]] bool has_web_seeds() const { return web_seeds_ || store_; }
    /// Call it once a second, and ten times as often while the store is_fetching().
    /// @param starving  see WebSeeds::tick()
    void poll_web_seeds(WebSeeds::TimePoint now, bool starving);
    void web_seed_failed(const WebSeedFailed& failure, WebSeeds::TimePoint now) {
        if (web_seeds_) web_seeds_->failed(failure.url, failure.why, now);
    }
    /// Stops the store too.
    void stop_web_seeds();
    /// Null unless it is started.
    [[nodiscard]] const StoreSeed* store() const { return store_.get(); }
    /// Null unless they are started.
    [[nodiscard]] const WebSeeds* web_seeds() const { return web_seeds_.get(); }
    /// Announces ahead of time if the ReannounceRule says so.
    void ask_for_peers(ReannounceRule::Duration without_progress, bool trackers_failed);
    /// Returns true if the piece had blocks of an older version, so that the chunk index is wrong. The owner
    /// then leaves and joins again, which also clears the peers that sent the other blocks from blame.
    [[nodiscard]] bool piece_rejected(std::uint32_t piece);

    void flush();
    /// Counts the Flushed event that follows Finished.
    void expect_flush() { ++flushes_; }
    [[nodiscard]] bool awaits_flush() const { return flushes_ > 0; }
    /// Takes a Flushed event. Returns whether it is the last: an earlier one does not cover later pieces.
    [[nodiscard]] bool flushed() { return flushes_ == 0 || --flushes_ == 0; }

  private:
    /// Prepares `files_` for a session that is to download, and corrects the pieces with which it starts.
    void track_files(const manifest::Manifest& manifest, TorrentSpec& spec);
    /// Returns whether the staging directory or its files have changed.
    bool find_change(const manifest::Manifest& manifest);

    Destination& destination_;
    Swarm* swarm_ = nullptr;
    TorrentId id_ = 0;
    int flushes_ = 0;
    int changes_ = 0;  ///< that were found since the last delivery
    std::optional<HeldBlocks> blocks_;
    std::unique_ptr<StampsByPath> reused_stamps_;  ///< from start_from() until join()
    std::unique_ptr<StagedFiles> files_;
    std::unique_ptr<BackgroundCheck> check_;
    std::unique_ptr<WebSeeds> web_seeds_;
    std::unique_ptr<StoreSeed> store_;
    ReannounceRule reannounce_;
};

}  // namespace shoal::client
