#include "client/receive/download/download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/metainfo/resolve.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "manifest/draft.hpp"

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
      lingering_(options_.goals),
      web_seed_watch_(options_.web_seeds) {}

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
    if (growing() && transfer_.is_joined()) {
        try {
            swarm_.pause(transfer_.id());
            transfer_.flush();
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
        close();
    } catch (const std::exception& failure) {
        listener_.on_warning(failure.what());
    }
}

void Download::close() {
    transfer_.leave();
    const std::unique_ptr<StagingFolder> staging = destination_.exchange_staging();
    if (!staging) return;
    staging_obsolete_ ? staging->remove_leftovers() : staging->remove_if_unused();
    saved_.reset();
}

void Download::interrupt(TimePoint now) {
    if (phase_ == Phase::kDone) return finish();
    if (phase_ == Phase::kStopping || over()) return;
    stop_with(
        Error(ExitCode::kInterrupted, source_.label, "interrupted", "run the same command again to resume"),
        now);
}

std::uint64_t Download::missing_space() const {
    return growing() ? destination_.missing_space(manifest_) : 0;
}

std::optional<TorrentStatus> Download::status(TimePoint now) {
    std::optional<TorrentStatus> found;
    if (phase_ == Phase::kDownloading && transfer_.is_joined())
        guarded(now, [&] { found = swarm_.status(transfer_.id()); });
    return found;
}

void Download::start(TimePoint now) {
    started_ = last_report_ = last_save_ = now;
    health_.begin(now);
    guarded(now, [&] {
        if (!source_.magnet.empty()) return start_magnet(now);
        manifest::Manifest manifest = options_.manifest != nullptr
                                          ? *options_.manifest
                                          : manifest::parse_manifest(source_.manifest, source_.label);
        start_content(std::move(source_.manifest), std::move(manifest), now);
    });
}

void Download::resolve_draft(const std::string& hashes, TimePoint now) {
    if (!lacks_hashes() || phase_ == Phase::kStopping || over()) return;
    guarded(now, [&] {
        manifest_bytes_ = manifest::with_piece_hashes(manifest_bytes_, hashes);
        manifest_ = manifest::parse_manifest(manifest_bytes_, source_.label);
        if (const std::size_t wrong = options_.late_hashes->resolve(hashes); wrong > 0) {
            listener_.on_warning(count_of(wrong, "piece") +
                                 " arrived damaged: checking the files and downloading again");
            transfer_.leave();
            begin_transfer(now);
        } else if (phase_ == Phase::kFlushing) {
            transfer_.flush();
        } else if (phase_ == Phase::kIdle) {
            find_content(now);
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

void Download::open_destination(const std::string& info_hash) {
    if (saved_) return;
    const std::filesystem::path folder = absolute(options_.target);
    // After a symbolic link, ".." is not the preceding directory.
    record_.folder = std::count(folder.begin(), folder.end(), "..") > 0 ? weakly_canonical(folder)
                                                                        : folder.lexically_normal();
    record_.hash = info_hash;
    record_.reuse = options_.reuse;
    record_.keep_old = options_.keep_old;
    destination_.stage();
    if (options_.force) destination_.allow_replacing();
    saved_.emplace(destination_);
}

void Download::find_metadata(TimePoint now) {
    const Magnet magnet = parse_magnet(source_.magnet);
    open_destination(magnet.info_hash());
    if (const auto bytes = saved_->load_manifest()) {
        // Its hash was checked when an earlier run got it, and is again.
        try {
            if (auto manifest = manifest::parse_manifest(*bytes, source_.label); names(magnet, manifest)) {
                options_.trackers.insert(options_.trackers.end(), magnet.trackers.begin(),
                                         magnet.trackers.end());
                return start_content(*bytes, std::move(manifest), now);
            }
        } catch (const Error& damaged) {
            if (damaged.code() != ExitCode::kBadTorrent) throw;
        }
    }
    if (!saved_->try_lock()) return begin_waiting(now);
    destination_.staging().open();
    TorrentSpec spec;
    spec.magnet = source_.magnet;
    add_to_swarm(std::move(spec));
    phase_ = Phase::kMetadata;
}

void Download::start_content(std::string manifest_bytes, manifest::Manifest manifest, TimePoint now) {
    manifest_bytes_ = std::move(manifest_bytes);
    manifest_ = std::move(manifest);
    open_destination(manifest_.info_hash());
    const FileSelection chosen =
        options_.files.empty() ? select_places(manifest_, places_) : select_files(manifest_, options_.files);
    record_.name = manifest_.name;
    record_.file_choices = chosen.choices;
    asked_bytes_ = chosen.bytes;
    wanted_pieces_ = chosen.pieces;
    if (const std::string remark = manifest::remark_on(manifest_); !remark.empty())
        listener_.on_warning(remark);
    lingering_.has_trackers(!manifest_.trackers.empty() || !options_.trackers.empty());
    listener_.on_metadata({manifest_.name, manifest_.info_hash(), chosen.bytes, chosen.pieces, chosen.files});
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
    if (saved_->marker().was_touched()) {
        health_.content_begins(now);
        listener_.on_other_progress();
    }
    inherited_stall_ = health_.without_progress(now);
    manifest_bytes_.empty() ? find_metadata(now) : find_content(now);
    if (phase_ == Phase::kWaiting && options_.timeout && inherited_stall_ >= *options_.timeout)
        throw Error(ExitCode::kNoPeer, source_.label,
                    "timed out: the other process that is downloading this torrent makes no progress");
}

manifest::CreateProgressFunction Download::checking() {
    return [this](const manifest::CreateProgress& checked) {
        if (saved_ && saved_->is_locked()) saved_->marker().touch_if_due();
        return listener_.on_checking(checked.bytes_done, checked.bytes_total);
    };
}

bool Download::has_content() {
    const std::string differs = destination_.verify(
        manifest_, {manifest_bytes_, options_.believe_verified, saved_->had_to_wait(), checking()});
    if (record_.is_owned()) return true;
    destination_.require_replaceable(options_.force);
    if (differs.empty() || options_.force) return false;
    throw Error(ExitCode::kMismatch, destination_.path().string(),
                fmt::format("already exists with different content ({})", differs),
                options_.advice.replace + ", or " + options_.advice.other_directory);
}

void Download::find_content(TimePoint now) {
    StagingFolder& staging = destination_.staging();
    // Content that is only to be read needs no lock, so any number of processes verify it in parallel.
    const bool cheap_to_check = !options_.force || options_.method != nullptr;
    if (cheap_to_check && record_.wants_all() && !is_there(staging.folder()) && has_content())
        return use_what_is_in_place(now);
    bool busy = false;
    try {
        busy = !saved_->try_lock();
    } catch (const Error&) {
        // A read-only directory may have the content already. Otherwise prepare() throws this again.
        if (!is_there(destination_.path())) throw;
    }
    if (lacks_hashes() && (busy || is_there(destination_.content_path()))) return listener_.on_needs_hashes();
    if (busy) {
        if (saved_->holder_has_delivered(manifest_) && has_content()) return use_what_is_in_place(now);
        if (options_.yields) saved_->ask_holder_to_leave();
        return begin_waiting(now);
    }
    const bool was_delivered = destination_.resume_delivery(manifest_);
    if (has_content()) {
        // Otherwise it may belong to a run that wanted more files, and can go on.
        staging_obsolete_ = record_.wants_all() || was_delivered;
        return use_what_is_in_place(now);
    }
    destination_.stage();
    destination_.prepare(manifest_);
    if (!transfer_.is_joined() && record_.wants_all() && destination_.wanted(manifest_).total_size == 0) {
        if (!deliver(now)) return;
        listener_.on_done({destination_.path(), asked_bytes_, duration_cast<milliseconds>(now - started_)});
        return finish();
    }
    staging.save_manifest(staged_as_draft_ ? manifest::draft_of(manifest_bytes_) : manifest_bytes_);
    require_space();
    begin_transfer(now);
}

void Download::require_space() const {
    const auto free = FreeSpace::of(options_.target);
    if (!free) return;
    const std::uint64_t needed = destination_.missing_space(manifest_);
    const bool others = needed <= free->bytes() && options_.promised_space;
    const std::uint64_t promised = others ? options_.promised_space(free->bytes() - needed) : 0;
    if (const auto shortage = free->shortage(manifest_.name, needed, promised,
                                             "free some space, or " + options_.advice.other_directory))
        throw Error(*shortage);
}

void Download::begin_transfer(TimePoint now) {
    const bool begun = is_there(destination_.content_path());
    if (!begun && !options_.reuse.empty() && !is_there(options_.reuse))
        throw file_error(options_.reuse.string(), ENOENT);
    TorrentSpec spec;
    spec.have.assign(manifest_.piece_count, false);
    if (auto resume = begun ? saved_->load(manifest_) : std::nullopt;
        resume && !destination_.reads_in_place()) {
        spec.have = std::move(resume->have);
        spec.swarm_state = std::move(resume->swarm_state);
    } else if (begun || !record_.reuse.empty() || destination_.reads_in_place()) {
        transfer_.leave();  // the torrent of a magnet link cannot be given pieces
        spec.have = transfer_.start_from(destination_.reuse_job(manifest_bytes_, manifest_)(checking()));
    }
    record_.reuse.clear();
    wanted_pieces_ = count_pieces(manifest_, record_.file_choices);
    saved_pieces_ = static_cast<std::uint32_t>(std::count(spec.have.begin(), spec.have.end(), true));
    if (!growing() && (begun || saved_pieces_ > 0 || !options_.reuse.empty()))
        listener_.on_resumed(saved_pieces_, wanted_pieces_);
    add_to_swarm(std::move(spec));
    transfer_.start_web_seeds(web_seed_watch_, manifest_bytes_, manifest_,
                              std::bind_front(&DownloadListener::on_web_seed_failed, &listener_), now);
    phase_ = Phase::kDownloading;
    begins_ = true;
}

void Download::use_what_is_in_place(TimePoint now) {
    close();
    const std::filesystem::path path = destination_.path();
    if (!options_.force && record_.wants_all())
        if (const auto extra = manifest::extra_paths(manifest_, path); !extra.empty())
            listener_.on_warning(fmt::format("{} contains {} that the torrent does not list, such as {}: {}",
                                             path.string(), count_of(extra.size(), "file"),
                                             printable(extra.front()), options_.advice.extra_files));
    listener_.on_done({path, asked_bytes_, 0ms, 0, true});
    const bool stays = options_.goals.any() && options_.goals.seed_for != 0ms;
    if (!stays || !record_.wants_all()) return finish();
    TorrentSpec spec;
    spec.have.assign(manifest_.piece_count, true);
    spec.read_only = true;
    add_to_swarm(std::move(spec));
    serve(now);
}

void Download::add_to_swarm(TorrentSpec spec) {
    const bool has_manifest = spec.magnet.empty();
    if (has_manifest)
        spec.manifest = options_.late_hashes ? manifest::draft_of(manifest_bytes_) : manifest_bytes_;
    spec.draft.hashes = options_.late_hashes;
    spec.draft.write_back = options_.sync;
    spec.label = source_.label;
    spec.trackers = options_.trackers;
    spec.peers = options_.peers;
    transfer_.join(swarm_, std::move(spec), has_manifest ? &manifest_ : nullptr);
}

void Download::serve(TimePoint now) {
    phase_ = Phase::kDone;
    transfer_.stop_web_seeds();
    watch_.emplace(destination_.wanted(manifest_), destination_.path());
    lingering_.begin(now, now - started_);
}

void Download::handle(const Event& event, TimePoint now) {
    if (transfer_.is_joined() && !over() && torrent_of(event) == transfer_.id())
        guarded(now, [&] { dispatch(event, now); });
}

void Download::dispatch(const Event& event, TimePoint now) {
    if (const auto* const metadata = std::get_if<MetadataReceived>(&event)) {
        if (phase_ != Phase::kMetadata) return;
        inherited_stall_ = {};
        start_content(metadata->manifest, Transfer::validate(*metadata, source_.label), now);
    } else if (std::holds_alternative<MetadataRejected>(event)) {
        if (!std::exchange(metadata_rejected_, true))
            listener_.on_warning("a peer sent metadata that does not match the link");
    } else if (const auto* const received = std::get_if<PieceLayersReceived>(&event)) {
        if (!growing()) return;
        manifest_bytes_ = manifest::add_piece_layers(manifest_bytes_, received->layers, source_.label);
        destination_.staging().save_manifest(manifest_bytes_);
    } else if (std::holds_alternative<ContentChecked>(event)) {
        // The session would download a piece that it misses straight to the final path.
        if (phase_ == Phase::kDownloading && destination_.reads_in_place() &&
            swarm_.status(transfer_.id()).pieces_have < saved_pieces_)
            restage(now);
    } else if (std::holds_alternative<Finished>(event) && phase_ == Phase::kDownloading) {
        phase_ = Phase::kFlushing;
        transfer_.flush();
    } else if (std::holds_alternative<Flushed>(event)) {
        if (transfer_.flushed()) on_flushed(now);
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
        on_piece_rejected(*rejected, now);
    } else if (const auto* const web_seed = std::get_if<WebSeedFailed>(&event)) {
        if (transfer_.web_seeds()) transfer_.web_seeds()->failed(web_seed->url, web_seed->why, now);
    }
}

void Download::restage(TimePoint now) {
    listener_.on_warning(destination_.path().string() +
                         " changed during the update, so all of it is replaced");
    transfer_.leave();
    destination_.stage_everything({.manifest_bytes = manifest_bytes_, .progress = checking()});
    require_space();
    begin_transfer(now);
}

bool Download::deliver(TimePoint now) {
    for (const auto& file : destination_.replaced_files(manifest_, ReplacedFiles::kMinBytes))
        replaced_.hold(file);
    if (!destination_.deliver(manifest_, {.sync = options_.sync,
                                          .note_verified = true,
                                          .progress = checking(),
                                          .manifest_bytes = manifest_bytes_})) {
        restage(now);
        return false;
    }
    destination_.commit();
    staging_obsolete_ = true;
    return true;
}

void Download::on_flushed(TimePoint now) {
    if (phase_ == Phase::kStopping) return swarm_.request_resume_data(transfer_.id());
    if (phase_ != Phase::kFlushing || lacks_hashes()) return;
    const std::uint64_t downloaded = swarm_.status(transfer_.id()).downloaded;
    if (!deliver(now)) return;
    serve(now);
    listener_.on_done(
        {destination_.path(), asked_bytes_, duration_cast<milliseconds>(now - started_), downloaded, false});
    tick(now);
}

void Download::on_piece_rejected(const PieceRejected& rejected, TimePoint now) {
    if (phase_ != Phase::kDownloading || !transfer_.piece_rejected(rejected.piece))
        return listener_.on_warning(health_.piece_rejected(rejected));
    listener_.on_warning("the torrent's chunk index is wrong: downloading whole pieces instead");
    transfer_.leave();
    begin_transfer(now);
}

void Download::on_resume_data(const ResumeDataReady& data) {
    if (phase_ != Phase::kDownloading && phase_ != Phase::kStopping) return;
    const bool stopping = phase_ == Phase::kStopping;
    try {
        // The next run may leave other files in place, so it hashes the staged ones.
        if (!staged_as_draft_ && (writes_lost_ || !destination_.reads_in_place()))
            saved_->save(manifest_, writes_lost_ ? ResumeDataReady{} : data, stopping);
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
            return swarm_.retry(transfer_.id());
        listener_.on_warning(fmt::format("seeding stopped: {}: {}", failure.path, failure.why));
        finish();
        return;
    }
    if (phase_ == Phase::kStopping) return;
    if (destination_.reads_in_place() && !failure.path.empty() &&
        !failure.path.starts_with(destination_.staging().folder().native()))
        return restage(now);
    const std::string name = failure.path.empty() ? destination_.path().string() : failure.path;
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
        if (!transfer_.is_joined() || phase_ == Phase::kStopping) return;
        if (WebSeeds* const web_seeds = transfer_.web_seeds(); web_seeds && phase_ == Phase::kDownloading) {
            for (const webseed::WebSeedWatch::Report& found : web_seed_watch_.take()) web_seeds->take(found);
            web_seeds->tick(now, health_.without_progress(now) >= kStalledAfter);
        }
        if (now - last_report_ >= kReportEvery || phase_ == Phase::kDone) look(now);
    });
}

void Download::look(TimePoint now) {
    // Not when it was told to: what was there already may have taken minutes to read.
    if (std::exchange(begins_, false)) health_.content_begins(now - inherited_stall_);
    const bool done = phase_ == Phase::kDone;
    if (const auto warning = health_.trackers().warning(now)) listener_.on_warning(*warning);
    TorrentStatus status = swarm_.status(transfer_.id());
    if (status.pieces > 0) status.pieces = wanted_pieces_;
    health_.look(status, now);
    if (now - last_report_ >= kReportEvery) {
        last_report_ = now;
        DownloadProgress progress = health_.measure(status, done, now);
        if (!done && health_.without_progress(now) >= kStalledAfter) progress.stalled = why_stalled(status);
        listener_.on_progress(progress);
        // A download that ends at once leaves this to its destructor, because the disk would delay its end.
        if (done) replaced_.free_deleted();
    }
    if (done) return look_as_seed(status, now);
    if (std::exchange(reported_bytes_, status.downloaded) < status.downloaded ||
        now - status.origins_at_work < kReportEvery)
        saved_->marker().touch();
    const auto waited = health_.without_progress(now);
    // An origin sends older torrents first. Waiting behind those of the same command is no failure.
    if (options_.timeout && std::min(waited, now - status.origins_at_work) >= *options_.timeout)
        time_out(status);
    if (phase_ != Phase::kFlushing)
        transfer_.ask_for_peers(duration_cast<milliseconds>(waited), !health_.trackers().failure().empty());
    if (phase_ == Phase::kDownloading) save_now_and_then(status, now);
}

void Download::look_as_seed(const TorrentStatus& status, TimePoint now) {
    constexpr std::size_t kFilesPerPoll = 200;
    if (options_.yields && saved_->is_asked_to_leave()) return finish();
    if (const std::string seen = watch_->changed(kFilesPerPoll, false); !seen.empty())
        look_after_content(seen);
    const Lingering::Next next = lingering_.look(status, now);
    if (next == Lingering::Next::kLeave) finish();
    if (next == Lingering::Next::kAskTrackers) swarm_.reannounce(transfer_.id());
}

void Download::look_after_content(const std::string& seen) {
    swarm_.pause(transfer_.id());
    const manifest::Manifest wanted = destination_.wanted(manifest_);
    const std::string differs =
        difference(manifest_bytes_, wanted, destination_.path(), manifest::Match::kBytes, checking());
    if (!differs.empty())
        throw Error(ExitCode::kMismatch, destination_.path().string(),
                    fmt::format("changed while it was being seeded: {}, {}", seen, differs),
                    "create a new torrent, or restore the original content");
    watch_.emplace(wanted, destination_.path());
    swarm_.retry(transfer_.id());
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
    throw Error(ExitCode::kNoPeer, source_.label, "timed out: " + why_stalled(status),
                status.peers_known == 0 ? options_.advice.no_peers : "");
}

std::string Download::why_stalled(const TorrentStatus& status) const {
    const std::string web_seeds = transfer_.web_seeds() ? transfer_.web_seeds()->failures_text() : "";
    return health_.why_nothing_arrives(status) + (web_seeds.empty() ? "" : "; " + web_seeds);
}

void Download::save_now_and_then(const TorrentStatus& status, TimePoint now) {
    if (now - last_save_ < kSaveEvery || status.pieces_have == saved_pieces_) return;
    last_save_ = now;
    saved_pieces_ = status.pieces_have;
    swarm_.request_resume_data(transfer_.id());
}

}  // namespace shoal::client
