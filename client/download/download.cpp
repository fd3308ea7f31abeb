#include "client/download/download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <utility>

#include "client/source/magnet.hpp"
#include "client/source/resolve.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {

using namespace std::chrono_literals;
using std::chrono::duration_cast;
using std::chrono::milliseconds;

namespace {

constexpr auto kReportEvery = 1s;
constexpr auto kPollEvery = 150ms;  // for the lock of another process
constexpr auto kSaveEvery = 5s;
constexpr auto kStopPatience = 5s;  // for libtorrent to flush and answer
constexpr auto kStalledAfter = 5s;  // before the progress says why nothing arrives

/// Returns whether the event is about this torrent, and not about another one or the session.
bool concerns(const Event& event, TorrentId torrent) {
    return std::visit(
        [torrent](const auto& one) {
            if constexpr (requires { one.torrent; }) return one.torrent == torrent;
            return false;
        },
        event);
}

bool names(const Magnet& magnet, const manifest::Manifest& manifest) {
    const auto same = [](const std::string& of_link, const std::string& of_manifest) {
        return of_link.empty() || of_link == of_manifest;
    };
    return same(magnet.info_hash_v1, manifest.info_hash_v1) &&
           same(magnet.info_hash_v2, manifest.info_hash_v2);
}

}  // namespace

Download::Download(Swarm& swarm, TorrentSource source, DownloadOptions options, DownloadListener& listener)
    : swarm_(swarm),
      source_(std::move(source)),
      options_(std::move(options)),
      listener_(listener),
      content_(source_.label, options_, listener),
      lingering_(options_.goals),
      web_seed_watch_(options_.web_seeds),
      web_seeds_(0, web_seed_watch_,
                 {[this] {
                      if (torrent_) swarm_.remove_web_seeds(*torrent_);
                  },
                  [this](const std::string& url) {
                      if (torrent_) swarm_.add_web_seed(*torrent_, url);
                  },
                  [this](const std::string& url) {
                      if (torrent_) swarm_.remove_web_seed(*torrent_, url);
                  },
                  [this](const std::string& url, const webseed::Finding& finding) {
                      listener_.on_web_seed_failed(url, finding);
                  }}) {}

void Download::guarded(TimePoint now, const std::function<void()>& step) {
    try {
        step();
    } catch (const LostWriteError& error) {
        // It takes precedence over an interruption, during which the files are closed too.
        if (!std::exchange(writes_lost_, true) && phase_ == Phase::kStopping) stopping_with_ = error;
        if (phase_ != Phase::kStopping) stop_with(error, now);
    } catch (const Error& error) {
        stop_with(error, now);
    } catch (const std::exception& failure) {
        stop_with(Error(ExitCode::kFailed, source_.label, failure.what()), now);
    }
}

void Download::stop_with(const Error& error, TimePoint now) {
    if (growing()) {
        try {
            swarm_.pause(*torrent_);
            swarm_.flush(*torrent_);
            phase_ = Phase::kStopping;
            stopping_with_ = error;
            stop_deadline_ = now + kStopPatience;
            return;
        } catch (const std::exception& failure) {
            // The session lost the torrent: the next run reads what is in the files.
            listener_.on_warning(failure.what());
        }
    }
    if (error_) return;
    error_ = error;
    finish();
}

void Download::finish() {
    phase_ = Phase::kOver;
    try {
        leave_swarm();
        content_.close();
    } catch (const std::exception& failure) {
        listener_.on_warning(failure.what());
    }
}

void Download::leave_swarm() {
    if (torrent_) swarm_.remove(*std::exchange(torrent_, std::nullopt));
}

void Download::interrupt(TimePoint now) {
    if (phase_ == Phase::kDone) return finish();
    if (phase_ == Phase::kStopping || over()) return;
    stop_with(
        Error(ExitCode::kInterrupted, source_.label, "interrupted", "run the same command again to resume"),
        now);
}

std::uint64_t Download::missing_space() const {
    return growing() ? content_.missing_space() : 0;
}

std::optional<TorrentStatus> Download::status(TimePoint now) {
    std::optional<TorrentStatus> found;
    if (phase_ == Phase::kDownloading && torrent_) guarded(now, [&] { found = swarm_.status(*torrent_); });
    return found;
}

void Download::start(TimePoint now) {
    started_ = last_report_ = last_save_ = now;
    health_.begin(now);
    guarded(now, [&] {
        if (source_.magnet.empty()) {
            start_content(std::move(source_.manifest), now);
        } else {
            start_magnet(now);
        }
    });
}

void Download::start_magnet(TimePoint now) {
    const Magnet magnet = parse_magnet(source_.magnet);
    places_ = magnet.files;
    for (const std::string& peer : magnet.peers) {
        try {
            const auto found = resolve(peer);
            options_.peers.insert(options_.peers.end(), found.begin(), found.end());
        } catch (const Error& unknown) {
            listener_.on_warning(unknown.what());  // others may be found
        }
    }
    find_metadata(now);
}

void Download::find_metadata(TimePoint now) {
    const Magnet magnet = parse_magnet(source_.magnet);
    if (const auto saved = content_.saved_manifest(magnet.info_hash())) {
        // Its hash was checked when an earlier run got it, and is again.
        try {
            if (names(magnet, manifest::parse_manifest(*saved, source_.label))) {
                options_.trackers.insert(options_.trackers.end(), magnet.trackers.begin(),
                                         magnet.trackers.end());
                start_content(*saved, now);
                return;
            }
        } catch (const Error& damaged) {
            if (damaged.code() != ExitCode::kBadTorrent) throw;
        }
    }
    if (!content_.try_lock()) return begin_waiting(now);
    TorrentSpec spec;
    spec.magnet = source_.magnet;
    spec.folder = content_.open();
    add_to_swarm(std::move(spec));
    phase_ = Phase::kMetadata;
}

void Download::start_content(std::string manifest_bytes, TimePoint now) {
    content_.know(std::move(manifest_bytes), places_);
    const manifest::Manifest& manifest = content_.manifest();
    const FileSelection& chosen = content_.selection();
    if (const std::string remark = manifest::remark_on(manifest); !remark.empty())
        listener_.on_warning(remark);
    lingering_.has_trackers(!manifest.trackers.empty() || !options_.trackers.empty());
    listener_.on_metadata({manifest.name, manifest.info_hash(), chosen.bytes, chosen.pieces, chosen.files});
    find_content(now);
}

void Download::begin_waiting(TimePoint now) {
    last_poll_ = now;
    if (std::exchange(phase_, Phase::kWaiting) == Phase::kWaiting) return;
    listener_.on_waiting(fmt::format("waiting for another process that is downloading this torrent into {}",
                                     options_.target.string()));
}

void Download::poll_while_waiting(TimePoint now) {
    if (now - last_poll_ < kPollEvery) return;
    if (content_.holder_made_progress()) health_.content_begins(now);
    inherited_stall_ = health_.without_progress(now);
    content_.manifest_bytes().empty() ? find_metadata(now) : find_content(now);
    if (phase_ == Phase::kWaiting && options_.timeout && inherited_stall_ >= *options_.timeout)
        throw Error(ExitCode::kNoPeer, source_.label,
                    "timed out: the other process that is downloading this torrent makes no progress");
}

void Download::find_content(TimePoint now) {
    const DownloadContent::Found found = content_.find();
    if (found == DownloadContent::Found::kBusy) return begin_waiting(now);
    if (found == DownloadContent::Found::kComplete) return use_what_is_in_place(now);

    const manifest::Manifest& manifest = content_.manifest();
    const FileSelection& chosen = content_.selection();
    TorrentSpec spec = content_.prepare();
    saved_pieces_ = static_cast<std::uint32_t>(std::count(spec.have.begin(), spec.have.end(), true));
    if (torrent_) {
        if (!manifest.single_file) swarm_.remove_web_seeds(*torrent_);
        if (!chosen.all) swarm_.choose_files(*torrent_, chosen.choices);
        swarm_.approve(*torrent_);
    } else {
        spec.manifest = asked_at_once(manifest, content_.manifest_bytes());
        add_to_swarm(std::move(spec));
    }
    web_seeds_.begin(manifest.web_seeds, manifest.single_file, content_.manifest_bytes(), now);
    phase_ = Phase::kDownloading;
    begins_ = true;
}

void Download::use_what_is_in_place(TimePoint now) {
    leave_swarm();
    content_.close();
    listener_.on_done({content_.place(), content_.asked_bytes(), 0ms, 0, true});
    const bool stays = options_.goals.any() && options_.goals.seed_for != 0ms;
    if (!stays || !content_.selection().all) {
        phase_ = Phase::kOver;
        return;
    }
    TorrentSpec spec;
    spec.manifest = content_.manifest_bytes();
    spec.folder = content_.place().parent_path();
    if (content_.place().filename() != content_.manifest().name) spec.name = content_.place().filename();
    spec.have.assign(content_.manifest().piece_count, true);
    spec.read_only = true;
    add_to_swarm(std::move(spec));
    serve(now);
}

void Download::add_to_swarm(TorrentSpec spec) {
    spec.label = source_.label;
    spec.trackers = options_.trackers;
    spec.peers = options_.peers;
    torrent_ = swarm_.add(spec);
}

void Download::serve(TimePoint now) {
    phase_ = Phase::kDone;
    content_.watch();
    lingering_.begin(now, now - started_);
}

void Download::handle(const Event& event, TimePoint now) {
    if (torrent_ && !over() && concerns(event, *torrent_)) guarded(now, [&] { dispatch(event, now); });
}

void Download::dispatch(const Event& event, TimePoint now) {
    if (const auto* const metadata = std::get_if<MetadataReceived>(&event)) {
        if (phase_ != Phase::kMetadata) return;
        inherited_stall_ = {};
        manifest::parse_info(metadata->info, source_.label);  // throws on anything unsafe
        start_content(metadata->manifest, now);
    } else if (std::holds_alternative<MetadataRejected>(event)) {
        if (!std::exchange(metadata_rejected_, true))
            listener_.on_warning("a peer sent metadata that does not match the link");
    } else if (const auto* const received = std::get_if<PieceLayersReceived>(&event)) {
        if (growing()) content_.add_piece_layers(received->layers);
    } else if (std::holds_alternative<Finished>(event) && phase_ == Phase::kDownloading) {
        phase_ = Phase::kFlushing;
        swarm_.flush(*torrent_);
    } else if (std::holds_alternative<Flushed>(event)) {
        on_flushed(now);
    } else if (const auto* const data = std::get_if<ResumeDataReady>(&event)) {
        on_resume_data(*data);
    } else if (const auto* const failure = std::get_if<TorrentFailed>(&event)) {
        on_failed(*failure, now);
    } else if (std::holds_alternative<TrackerAnswered>(event)) {
        health_.trackers().answered();
        if (phase_ == Phase::kFlushing || phase_ == Phase::kDone) lingering_.tracker_answered();
    } else if (const auto* const tracker = std::get_if<TrackerFailed>(&event)) {
        health_.trackers().failed(fmt::format("{}: {}", tracker->url, tracker->why), now);
    } else if (const auto* const rejected = std::get_if<PieceRejected>(&event)) {
        on_piece_rejected(*rejected);
        web_seeds_.piece_rejected(rejected->piece);
    } else if (const auto* const web_seed = std::get_if<WebSeedFailed>(&event)) {
        if (phase_ == Phase::kDownloading) web_seeds_.failed(web_seed->url, web_seed->why, now);
    }
}

void Download::on_flushed(TimePoint now) {
    if (phase_ == Phase::kStopping) return swarm_.request_resume_data(*torrent_);
    if (phase_ != Phase::kFlushing) return;
    const std::uint64_t downloaded = swarm_.status(*torrent_).downloaded;
    content_.deliver();
    serve(now);
    listener_.on_done({content_.place(), content_.asked_bytes(), duration_cast<milliseconds>(now - started_),
                       downloaded, false});
    tick(now);
}

void Download::on_piece_rejected(const PieceRejected& rejected) {
    if (phase_ != Phase::kDownloading || !content_.took_blocks_of(rejected.piece))
        return listener_.on_warning(health_.piece_rejected(rejected));
    listener_.on_warning("the torrent's chunk index is wrong: downloading whole pieces instead");
    // With the torrent goes what the session holds against the peers that sent the piece's other blocks.
    leave_swarm();
    TorrentSpec spec = content_.prepare_without_blocks();
    spec.manifest = asked_at_once(content_.manifest(), content_.manifest_bytes());
    add_to_swarm(std::move(spec));
}

void Download::on_resume_data(const ResumeDataReady& data) {
    if (phase_ != Phase::kDownloading && phase_ != Phase::kStopping) return;
    const bool stopping = phase_ == Phase::kStopping;
    try {
        content_.save(writes_lost_ ? ResumeDataReady{} : data, stopping);
    } catch (const Error& error) {
        // A full disk: the content itself tells the next run how far this one came.
        listener_.on_warning(error.what());
    }
    if (!stopping) return;
    error_ = std::exchange(stopping_with_, std::nullopt);
    finish();
}

void Download::on_failed(const TorrentFailed& failure, TimePoint now) {
    if (failure.writes_lost) throw LostWriteError(failure.path, failure.error_number);
    if (phase_ == Phase::kDone) {
        if (failure.content_changed) return look_after_content(failure.path + " " + failure.why);
        // Reads that met the very moment of the delivery. Each of them is reported.
        const bool first = !first_retry_;
        if (first) first_retry_ = now;
        if (first || (failure.error_number == ENOENT && now - *first_retry_ < kReportEvery))
            return swarm_.retry(*torrent_);
        listener_.on_warning(fmt::format("seeding stopped: {}: {}", failure.path, failure.why));
        finish();
        return;
    }
    if (phase_ == Phase::kStopping) return;
    const std::string name = failure.path.empty() ? content_.place().string() : failure.path;
    if (phase_ == Phase::kMetadata && failure.error_number == 0) {
        stop_with(Error(ExitCode::kBadTorrent, source_.label, failure.why), now);
    } else if (failure.error_number != 0) {
        stop_with(file_error(name, failure.error_number), now);
    } else {
        stop_with(Error(ExitCode::kFailed, name, failure.why), now);
    }
}

void Download::tick(TimePoint now) {
    if (over()) return;
    guarded(now, [&] {
        if (phase_ == Phase::kStopping && now >= stop_deadline_) {
            error_ = std::exchange(stopping_with_, std::nullopt);
            finish();
            return;
        }
        if (phase_ == Phase::kWaiting) return poll_while_waiting(now);
        if (!torrent_ || phase_ == Phase::kStopping) return;
        const bool stalled = health_.without_progress(now) >= kStalledAfter;
        for (const webseed::WebSeedWatch::Report& found : web_seed_watch_.take())
            if (phase_ == Phase::kDownloading) web_seeds_.take(found);
        if (phase_ == Phase::kDownloading) web_seeds_.tick(now, stalled);
        if (now - last_report_ >= kReportEvery || phase_ == Phase::kDone) look(now);
    });
}

void Download::look(TimePoint now) {
    // Not when it was told to: what was there already may have taken minutes to read.
    if (std::exchange(begins_, false)) health_.content_begins(now - inherited_stall_);
    const bool done = phase_ == Phase::kDone;
    if (const auto warning = health_.trackers().warning(now)) listener_.on_warning(*warning);
    TorrentStatus status = swarm_.status(*torrent_);
    if (status.pieces > 0) status.pieces = content_.selection().pieces;
    health_.look(status, now);
    if (now - last_report_ >= kReportEvery) {
        last_report_ = now;
        DownloadProgress progress = health_.measure(status, done, now);
        if (!done && health_.without_progress(now) >= kStalledAfter) progress.stalled = why_stalled(status);
        listener_.on_progress(progress);
    }
    if (done) return look_as_seed(status, now);
    if (std::exchange(reported_bytes_, status.downloaded) < status.downloaded ||
        now - status.origins_at_work < kReportEvery)
        content_.report_progress();
    const auto waited = health_.without_progress(now);
    // An origin sends older torrents first. Waiting behind those of the same command is no failure.
    if (options_.timeout && std::min(waited, now - status.origins_at_work) >= *options_.timeout)
        time_out(status);
    const bool unanswered = !health_.trackers().failure().empty();
    if (phase_ != Phase::kFlushing &&
        reannounce_.should_announce(duration_cast<milliseconds>(waited), unanswered))
        swarm_.reannounce(*torrent_);
    if (phase_ == Phase::kDownloading) save_now_and_then(status, now);
}

void Download::look_as_seed(const TorrentStatus& status, TimePoint now) {
    if (const std::string seen = content_.changed(); !seen.empty()) look_after_content(seen);
    const Lingering::Next next = lingering_.look(status, now);
    if (next == Lingering::Next::kLeave) finish();
    if (next == Lingering::Next::kAskTrackers) swarm_.reannounce(*torrent_);
}

void Download::look_after_content(const std::string& seen) {
    swarm_.pause(*torrent_);
    content_.require_unchanged(seen);
    swarm_.retry(*torrent_);
}

void Download::time_out(const TorrentStatus& status) const {
    if (phase_ == Phase::kMetadata && metadata_rejected_) {
        const Magnet magnet = parse_magnet(source_.magnet);
        const bool both = !magnet.info_hash_v1.empty() && !magnet.info_hash_v2.empty();
        throw Error(ExitCode::kBadTorrent, source_.label,
                    both ? "no peer sent metadata that matches both info-hashes, which probably belong to "
                           "two different torrents"
                         : "no peer sent metadata that matches the info-hash",
                    "check the magnet link");
    }
    const char* what_to_do = status.peers_known == 0
                                 ? "check that a seed is running, or pass its address with --peer HOST:PORT"
                                 : "";
    throw Error(ExitCode::kNoPeer, source_.label, "timed out: " + why_stalled(status), what_to_do);
}

std::string Download::why_stalled(const TorrentStatus& status) const {
    const std::string web_seeds = web_seeds_.failures_text();
    return health_.why_nothing_arrives(status) + (web_seeds.empty() ? "" : "; " + web_seeds);
}

void Download::save_now_and_then(const TorrentStatus& status, TimePoint now) {
    if (now - last_save_ < kSaveEvery || status.pieces_have == saved_pieces_) return;
    last_save_ = now;
    saved_pieces_ = status.pieces_have;
    swarm_.request_resume_data(*torrent_);
}

}  // namespace shoal::client
