#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "client/metainfo/torrent_source.hpp"
#include "client/receive/destination.hpp"
#include "client/receive/download/download_types.hpp"
#include "client/receive/staging/progress_marker.hpp"
#include "client/swarm/draft_hooks.hpp"
#include "manifest/draft.hpp"

namespace shoal::client {

/// What the origin of a push has sent beside the manifest.
struct PushedContent {
    std::string attributes;    ///< the source's modes and times
    std::string known_hashes;  ///< of a draft, with placeholders for the others; may be empty
    bool checksum = false;     ///< what an earlier run has staged is read again
};

/// The torrent of a download.
struct DownloadContent {
    TorrentSource source;  ///< the manifest of a magnet link is added once it is known
    manifest::Manifest manifest{};
    /// Not null if the swarm is that of the manifest's draft. Until it is resolved, so is the manifest.
    std::shared_ptr<LateHashes> late_hashes{};
    std::optional<PushedContent> pushed{};
    std::uint64_t wanted_bytes = 0;
    std::uint32_t wanted_pieces = 0;

    [[nodiscard]] bool lacks_hashes() const { return late_hashes && !late_hashes->is_resolved(); }
    /// While it lacks_hashes(): those of the pieces that have arrived, with placeholders for the others.
    [[nodiscard]] std::string accepted_hashes() const {
        return late_hashes->accepted(manifest.piece_count, manifest::kPlaceholderHash);
    }
};

/// The first stage of a download. It finds the content at the destination, or locks and prepares the staging
/// directory. While another process holds that lock, it waits to use that one's result or to take over. It
/// needs no swarm, and its functions throw Error.
class DownloadClaim {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    enum class State {
        kNew,
        kWaiting,        ///< another process has the lock; call poll()
        kNeedsHashes,    ///< another process has the lock of a draft; resolve it, and call attempt()
        kNeedsMetadata,  ///< locked; call accept_manifest() with that of the magnet link
        kStaged,         ///< locked, and ready for the transfer
        kInPlace,        ///< the destination has the content
    };

    /// @param pushed  null for `get`. A push passes the method with which it has compared the destination. It
    ///                also sets `force` and the parsed manifest. The method outlives this object.
    DownloadClaim(DownloadContent content, DownloadOptions options, DownloadListener& listener,
                  DeliveryMethod* pushed = nullptr);

    void start(TimePoint now);
    void attempt();
    void accept_manifest(std::string bytes, manifest::Manifest manifest);
    /// Returns whether the waiting has just ended.
    bool poll(TimePoint now);
    [[nodiscard]] State state() const { return state_; }
    /// How long the process that this one took over from had made no progress. It counts towards the timeout.
    [[nodiscard]] TimePoint::duration inherited_stall() const { return last_poll_ - holder_progressed_; }

    // For the later stages.
    DownloadContent& content() { return content_; }
    Destination& destination() { return destination_; }
    [[nodiscard]] const DownloadOptions& options() const { return options_; }
    [[nodiscard]] DownloadListener& listener() const { return listener_; }
    /// The files that `get` will serve, as they were before they were read or other programs could see them.
    std::optional<ContentWatch>& first_stamps() { return first_stamps_; }
    /// Reports the progress of a check to the listener and to the processes that wait.
    [[nodiscard]] manifest::CreateProgressFunction checking();
    /// Restarts the timeouts of the processes that wait.
    void note_progress() const { progress_.touch(); }
    /// Whether another push needs the lock. Two that each seed on one host and wait on another would never
    /// end.
    bool is_asked_to_leave() { return is_push_ && locked_ && leave_request_.was_touched(); }
    /// Call it once the staging directory has what the older version can supply.
    void forget_older_version() { record_.reuse.clear(); }
    void commit_delivery();
    /// Unlocks the staging directory, and deletes it unless the next run can use it.
    void release();

  private:
    void open_destination(const std::string& info_hash);
    void select_content();
    State find_manifest();
    State find_content();
    bool try_lock();
    /// Throws if the destination has other content that must not be replaced.
    bool has_content();
    /// Returns true once, when the holder of the lock has delivered the content. It keeps the lock to seed.
    bool holder_has_delivered();

    DownloadContent content_;
    DownloadOptions options_;
    DownloadListener& listener_;
    const bool is_push_;
    DestinationRecord record_;
    Destination destination_;
    std::optional<ContentWatch> first_stamps_;
    State state_ = State::kNew;
    ProgressMarker progress_{{}};
    ProgressMarker leave_request_{{}};
    bool locked_ = false;
    bool had_to_wait_ = false;
    bool staging_obsolete_ = false;
    int polls_since_delivery_ = 0;
    TimePoint last_poll_{};
    TimePoint holder_progressed_{};
};

}  // namespace shoal::client
