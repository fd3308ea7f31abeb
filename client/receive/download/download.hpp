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
#include "client/torrent/engine.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

/// Owns the Torrent of a command without a daemon. It lets that join once a DownloadClaim has the
/// destination, keeps its progress in the staging directory, reports to a listener, and lets it leave when
/// the LingerRule says so. Call tick() a few times a second, after Engine::poll_checks().
class Download final : private TorrentOwner {
  public:
    using TimePoint = Engine::TimePoint;

    /// @param claim  has not been started, and outlives this object
    Download(Engine& engine, DownloadClaim& claim);

    /// These four throw nothing: what goes wrong ends in over() and error().
    void start();
    void tick();
    /// Supplies the piece hashes of a draft. Nothing is delivered before that.
    void resolve_draft(const std::string& hashes);
    /// Keeps what is there for the next time, then is over. A finished download just ends.
    void interrupt();

    [[nodiscard]] bool over() const { return over_; }
    /// The origin of a draft must finish hashing without waiting for this host's requests.
    [[nodiscard]] bool needs_hashes() const {
        return content_.lacks_hashes() && (torrent_.is<Queued>() || resumed_.needs_hashes);
    }
    /// Once it is over(): why it failed, or nothing.
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }
    /// How it stands now, whenever its next on_progress is due; nothing unless content is being fetched.
    [[nodiscard]] std::optional<TorrentStatus> status();

  private:
    void guarded(Torrent& torrent, const std::function<void()>& step) override;
    void on_event(Torrent& torrent, const Event& event) override;
    void content_changed(Torrent& torrent, const std::string& seen, bool is_damaged) override;
    void inspected(Torrent& torrent, Inspecting ended) override;
    [[nodiscard]] std::shared_ptr<const manifest::Manifest> manifest_of(const Torrent&) const override;
    void warn(Torrent& /*torrent*/, const std::string& message) override { listener_.on_warning(message); }
    bool finished(Torrent& /*torrent*/) override { return downloading(); }
    void deliver(Torrent& torrent) override;
    void rejoin(Torrent& torrent, const std::optional<std::vector<bool>>& have) override;

    [[nodiscard]] bool has_manifest() const { return !content_.source.manifest.empty(); }
    /// The session writes to the staging directory, whose record is saved every few seconds.
    [[nodiscard]] bool downloading() const {
        return torrent_.is<Settled>() && transfer_.is_joined() && has_manifest() && !torrent_.watch;
    }
    [[nodiscard]] bool growing() const { return downloading() || torrent_.is<Flushing>(); }
    /// Saves what can be resumed, then is over with this error.
    void stop_with(const Error& error);
    void finish();

    /// Takes the step that the claim's state permits.
    void follow_claim();
    void use_staging();
    void use_what_is_in_place();
    void require_space();
    /// Joins the swarm with what an earlier run or an older version has.
    void begin_transfer();
    void join_with_pieces();
    void add_to_swarm(TorrentSpec spec);
    /// Stages all files, because one that was left at the destination has changed.
    void restage();
    /// Returns false if it had to restage().
    bool move_into_place();
    void serve();
    void poll_seeding();
    void on_resume_data(const ResumeDataReady& data);
    void on_failed(const TorrentFailed& failure);

    /// Returns the torrent's status, updates the download's health with it, and warns of failing trackers.
    TorrentStatus read_status(TimePoint now);
    /// Gives the listener the progress. Call it once a second.
    void report(const TorrentStatus& status, TimePoint now);
    /// Applies the timeout, asks for peers, and saves the progress.
    void supervise(const TorrentStatus& status, TimePoint now);
    [[noreturn]] void time_out(const TorrentStatus& status) const;
    [[nodiscard]] std::string why_stalled(const TorrentStatus& status) const;

    Engine& engine_;
    Swarm& swarm_ = engine_.swarm();
    DownloadClaim& claim_;
    const DownloadOptions& options_ = claim_.options();
    DownloadListener& listener_ = claim_.listener();
    DownloadContent& content_ = claim_.content();
    Destination& destination_ = claim_.destination();

    bool has_begun_ = false;  ///< to download
    bool over_ = false;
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
    ResumedPieces resumed_;

    ReplacedFiles replaced_;
    DownloadHealth health_;
    LingerRule linger_{options_.goals};
    std::optional<TimePoint> first_retry_;  ///< of a read that has failed while it was seeding
    WebSeedProber prober_{options_.web_seeds};
    Torrent torrent_{destination_};
    Transfer& transfer_ = torrent_.transfer;
};

}  // namespace shoal::client
