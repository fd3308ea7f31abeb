#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "client/receive/download/download_claim.hpp"
#include "client/receive/download/download_health.hpp"
#include "client/receive/download/replaced_files.hpp"
#include "client/receive/download/saved_download.hpp"
#include "client/receive/transfer.hpp"
#include "client/torrent/served_torrent.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

/// Transfers one torrent to the destination that a DownloadClaim obtains, delivers it, and serves it until
/// the LingerRule lets it leave. Its owner gives each event of the swarm to handle(), and calls tick() a few
/// times a second.
class Download {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;

    /// @param claim  has not been started, and outlives this object
    Download(Swarm& swarm, DownloadClaim& claim) : swarm_(swarm), claim_(claim) {}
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
    /// The origin of a draft must finish hashing without waiting for this host's requests.
    [[nodiscard]] bool needs_hashes() const {
        return content_.lacks_hashes() && (phase_ == Phase::kClaiming || resumed_.needs_hashes);
    }
    /// Once it is over(): why it failed, or nothing.
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }
    /// How it stands now, whenever its next on_progress is due; nothing unless content is being fetched.
    [[nodiscard]] std::optional<TorrentStatus> status(TimePoint now);

  private:
    /// The phases follow in this order. An error leads to kOver, by way of kStopping if it is growing().
    enum class Phase {
        kClaiming,     ///< it waits for another process, or for the hashes of a draft
        kMetadata,     ///< a magnet link's manifest comes from peers
        kDownloading,  ///< the content grows in the staging directory, and is saved every few seconds
        kFlushing,     ///< all pieces are there, but some are not yet stored or verified
        kSeeding,      ///< the content is at the destination
        kStopping,     ///< what can be resumed is saved
        kOver,
    };

    [[nodiscard]] bool growing() const { return phase_ == Phase::kDownloading || phase_ == Phase::kFlushing; }
    void guarded(TimePoint now, const std::function<void()>& step);
    /// Saves what can be resumed, then is over with this error.
    void stop_with(const Error& error, TimePoint now);
    void finish();

    /// Enters the phase that the claim's state permits.
    void follow_claim(TimePoint now);
    void use_staging(TimePoint now);
    void use_what_is_in_place(TimePoint now);
    void require_space();
    /// Joins the swarm with what an earlier run or an older version has.
    void begin_transfer(TimePoint now);
    void join_with_pieces(TimePoint now);
    /// Takes the result of the check of staged pieces, if it has ended.
    void poll_check(TimePoint now);
    /// Joins the swarm again without the pieces that another program has destroyed.
    void repair(TimePoint now, const std::string& what = "a file");
    void add_to_swarm(TorrentSpec spec);
    void serve(TimePoint now);
    /// Throws Error (kMismatch) if the content has changed.
    void poll_seeding(TimePoint now);
    void on_seeding_failed(const TorrentFailed& failure, TimePoint now);

    /// Ignores the events that only a daemon needs.
    void dispatch(const Event& event, TimePoint now);
    /// Stages all files, because one that was left at the destination has changed.
    void restage(TimePoint now);
    /// Returns false if it had to restage().
    bool deliver(TimePoint now);
    void on_flushed(TimePoint now);
    void on_piece_rejected(const PieceRejected& rejected, TimePoint now);
    void on_resume_data(const ResumeDataReady& data);
    void on_failed(const TorrentFailed& failure, TimePoint now);

    /// Returns the torrent's status, updates the download's health with it, and warns of failing trackers.
    TorrentStatus read_status(TimePoint now);
    /// Gives the listener the progress. Call it once a second.
    void report(const TorrentStatus& status, TimePoint now);
    /// Applies the timeout, asks for peers, and saves the progress.
    void supervise(const TorrentStatus& status, TimePoint now);
    [[noreturn]] void time_out(const TorrentStatus& status) const;
    [[nodiscard]] std::string why_stalled(const TorrentStatus& status) const;

    Swarm& swarm_;
    DownloadClaim& claim_;
    const DownloadOptions& options_ = claim_.options();
    DownloadListener& listener_ = claim_.listener();
    DownloadContent& content_ = claim_.content();
    Destination& destination_ = claim_.destination();

    Phase phase_ = Phase::kClaiming;
    std::optional<Error> error_;
    TimePoint started_{};
    TimePoint stop_deadline_{};
    TimePoint last_report_{};
    TimePoint last_save_{};
    std::uint64_t reported_bytes_ = 0;  ///< downloaded when waiting processes last learned of progress
    std::uint32_t saved_pieces_ = 0;
    bool restarts_timeout_ = false;  ///< at the next status, since reading the files may have taken minutes
    bool writes_lost_ = false;       ///< the session may claim pieces that are not stored
    bool metadata_rejected_ = false;
    const bool staged_as_draft_ = content_.lacks_hashes();  ///< a draft names the staging directory
    std::shared_ptr<PromisedSpace::Promise> space_;
    ResumedPieces resumed_;

    ReplacedFiles replaced_;
    DownloadHealth health_;
    LingerRule linger_{options_.goals};
    std::optional<ServedTorrent> served_;
    std::optional<TimePoint> first_retry_;  ///< of a read that has failed while it was seeding
    WebSeedProber prober_{options_.web_seeds};
    Transfer transfer_{destination_};
};

}  // namespace shoal::client
