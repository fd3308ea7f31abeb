#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/metainfo/torrent_source.hpp"
#include "client/receive/download/download_health.hpp"
#include "client/receive/download/download_types.hpp"
#include "client/receive/download/lingering.hpp"
#include "client/receive/download/replaced_files.hpp"
#include "client/receive/download/saved_download.hpp"
#include "client/receive/transfer.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

/// One `get`: from a manifest or magnet to verified content at its place, then a seed for as long as the
/// LingerRule says. Driven by its owner: every event of the swarm goes to handle(), and tick() is called a
/// few times a second.
///
///     Waiting      another process downloads the same torrent into the same directory
///     Metadata     a magnet link's manifest comes from peers
///     Downloading  content grows in the hidden folder, and is saved every few seconds
///     Flushing     every piece is verified, some are on their way to the disk
///     Done         the content is at its place, and is served
///     Stopping     what can be resumed is saved
///     Over
///
///     (Waiting ->) (Metadata ->) Downloading -> Flushing -> Done -> Over
///
/// An error leads from each of them to Over: from Downloading and Flushing by way of Stopping.
class Download {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;

    Download(Swarm& swarm, TorrentSource source, DownloadOptions options, DownloadListener& listener);
    Download(const Download&) = delete;
    Download& operator=(const Download&) = delete;

    /// These five throw nothing: what goes wrong ends in over() and error().
    void start(TimePoint now);
    void handle(const Event& event, TimePoint now);
    void tick(TimePoint now);
    /// Supplies the piece hashes of a draft. Nothing is delivered before that.
    void resolve_draft(const std::string& hashes, TimePoint now);
    /// Keeps what is there for the next time, then is over. A finished download just ends.
    void interrupt(TimePoint now);

    [[nodiscard]] bool over() const { return phase_ == Phase::kOver; }
    /// Why it did not end well; nothing where it did.
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }
    /// Bytes of the free space that it will still take.
    [[nodiscard]] std::uint64_t missing_space() const;
    /// How it stands now, whenever its next on_progress is due; nothing unless content is being fetched.
    [[nodiscard]] std::optional<TorrentStatus> status(TimePoint now);

  private:
    enum class Phase { kIdle, kWaiting, kMetadata, kDownloading, kFlushing, kDone, kStopping, kOver };

    [[nodiscard]] bool growing() const { return phase_ == Phase::kDownloading || phase_ == Phase::kFlushing; }
    [[nodiscard]] bool lacks_hashes() const {
        return options_.late_hashes && !options_.late_hashes->is_resolved();
    }
    void guarded(TimePoint now, const std::function<void()>& step);
    /// Saves what can be resumed, then is over with this error.
    void stop_with(const Error& error, TimePoint now);
    void finish();
    /// Leaves the swarm, and deletes the staging directory unless the next run can use it.
    void close();

    void start_magnet(TimePoint now);
    void find_metadata(TimePoint now);
    void open_destination(const std::string& info_hash);
    void start_content(std::string manifest_bytes, manifest::Manifest manifest, TimePoint now);
    /// Throws if the destination has other content that must not be replaced.
    bool has_content();
    void require_space() const;
    /// Joins the swarm with what an earlier run or an older version has.
    void begin_transfer(TimePoint now);
    [[nodiscard]] manifest::CreateProgressFunction checking();
    void find_content(TimePoint now);
    void begin_waiting(TimePoint now);
    void poll_while_waiting(TimePoint now);
    void use_what_is_in_place(TimePoint now);
    void add_to_swarm(TorrentSpec spec);
    void serve(TimePoint now);

    /// Ignores the events that only a daemon needs.
    void dispatch(const Event& event, TimePoint now);
    /// Stages all files of a push, because one that it left at the destination has changed.
    void restage(TimePoint now);
    /// Returns false if it had to restage().
    bool deliver(TimePoint now);
    void on_flushed(TimePoint now);
    void on_piece_rejected(const PieceRejected& rejected, TimePoint now);
    void on_resume_data(const ResumeDataReady& data);
    void on_failed(const TorrentFailed& failure, TimePoint now);

    void look(TimePoint now);
    void look_as_seed(const TorrentStatus& status, TimePoint now);
    [[noreturn]] void time_out(const TorrentStatus& status) const;
    void save_now_and_then(const TorrentStatus& status, TimePoint now);
    void look_after_content(const std::string& seen);
    [[nodiscard]] std::string why_stalled(const TorrentStatus& status) const;

    Swarm& swarm_;
    TorrentSource source_;
    DownloadOptions options_;
    DownloadListener& listener_;
    std::vector<Magnet::FileRange> places_;  ///< that the magnet link chose

    Phase phase_ = Phase::kIdle;
    bool begins_ = false;  ///< to download: no look at it yet
    std::optional<Error> error_;
    std::optional<Error> stopping_with_;
    TimePoint started_{};
    TimePoint stop_deadline_{};
    TimePoint last_report_{};
    TimePoint last_save_{};
    TimePoint last_poll_{};
    /// How long the process that this one took over from had made no progress. It counts towards the timeout.
    TimePoint::duration inherited_stall_{};
    std::uint64_t reported_bytes_ = 0;  ///< downloaded when waiting processes last learned of progress
    std::uint32_t saved_pieces_ = 0;
    std::optional<TimePoint> first_retry_;
    bool writes_lost_ = false;  ///< the session may claim pieces that are not stored
    bool metadata_rejected_ = false;
    /// A draft names the staging directory. Other content can have the same draft, so no resume record is
    /// saved.
    const bool staged_as_draft_ = lacks_hashes();

    std::string manifest_bytes_;  ///< empty until a magnet link's metadata arrives
    manifest::Manifest manifest_;
    std::uint64_t asked_bytes_ = 0;
    std::uint32_t wanted_pieces_ = 0;
    DestinationRecord record_;
    Destination destination_{record_, options_.method};
    std::optional<SavedDownload> saved_;
    bool staging_obsolete_ = false;
    ReplacedFiles replaced_;
    std::optional<ContentWatch> watch_;
    DownloadHealth health_;
    Lingering lingering_;
    webseed::WebSeedWatch web_seed_watch_;
    Transfer transfer_{destination_};
};

}  // namespace shoal::client
