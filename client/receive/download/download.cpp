#include "client/receive/download/download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/metainfo/magnet.hpp"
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
constexpr auto kSaveEvery = 5s;
constexpr std::size_t kFilesPerSave = 20'000;  // a record takes the stamp of every file
constexpr auto kStopPatience = 5s;             // for libtorrent to flush and answer
constexpr auto kStalledAfter = 5s;             // before the progress says why nothing arrives

}  // namespace

Download::Download(Engine& engine, DownloadClaim& claim) : engine_(engine), claim_(claim) {
    engine_.add(torrent_, *this);
    torrent_.begin(Queued{});
}

void Download::guarded(Torrent& /*torrent*/, const std::function<void()>& step) {
    try {
        step();
    } catch (const LostWriteError& error) {
        // It takes precedence over an interruption, during which the files are closed too.
        if (!std::exchange(writes_lost_, true) && torrent_.is<Stopping>()) error_ = error;
        if (!torrent_.is<Stopping>()) stop_with(error);
    } catch (const Error& error) {
        stop_with(error);
    } catch (const std::exception& failure) {
        stop_with(Error(ExitCode::kFailed, content_.source.label, failure.what()));
    }
}

void Download::stop_with(const Error& error) {
    if (over_ && error_) return;
    error_ = error;
    if (!growing() || !transfer_.is_joined()) return finish();
    try {
        engine_.stop(torrent_);
        stop_deadline_ = engine_.now() + kStopPatience;
    } catch (const std::exception& failure) {
        // The session lost the torrent: the next run reads what is in the files.
        listener_.on_warning(failure.what());
        finish();
    }
}

void Download::finish() {
    over_ = true;
    torrent_.end_work();
    torrent_.space.reset();
    torrent_.watch.reset();
    try {
        transfer_.leave();
        claim_.release();
    } catch (const std::exception& failure) {
        listener_.on_warning(failure.what());
    }
}

void Download::interrupt() {
    if (torrent_.watch) return finish();
    if (torrent_.is<Stopping>() || over_) return;
    stop_with(Error(ExitCode::kInterrupted, content_.source.label, "interrupted",
                    "run the same command again to resume"));
}

std::optional<TorrentStatus> Download::status() {
    std::optional<TorrentStatus> found;
    if (downloading()) guarded(torrent_, [&] { found = swarm_.status(transfer_.id()); });
    return found;
}

std::shared_ptr<const manifest::Manifest> Download::manifest_of(const Torrent& /*torrent*/) const {
    return {std::shared_ptr<void>(), growing() ? &content_.manifest : nullptr};
}

void Download::start() {
    started_ = last_report_ = last_save_ = engine_.now();
    health_.begin(started_);
    guarded(torrent_, [&] {
        claim_.start(started_);
        follow_claim();
    });
}

void Download::resolve_draft(const std::string& hashes) {
    if (!content_.lacks_hashes() || torrent_.is<Stopping>() || over_) return;
    guarded(torrent_, [&] {
        content_.source.manifest = manifest::with_piece_hashes(content_.source.manifest, hashes);
        content_.manifest = manifest::parse_manifest(content_.source.manifest, content_.source.label);
        if (const std::size_t wrong = content_.late_hashes->resolve(hashes); wrong > 0) {
            listener_.on_warning(count_of(wrong, "piece") +
                                 " arrived damaged: checking the files and downloading again");
            transfer_.leave();
            begin_transfer();
        } else if (torrent_.is<Flushing>()) {
            transfer_.flush();
        } else if (torrent_.is<Queued>()) {
            if (claim_.state() == DownloadClaim::State::kNeedsHashes) claim_.attempt();
            follow_claim();
        }
    });
}

void Download::follow_claim() {
    if (claim_.state() == DownloadClaim::State::kInPlace) return use_what_is_in_place();
    if (claim_.state() == DownloadClaim::State::kStaged) return use_staging();
    if (claim_.state() != DownloadClaim::State::kNeedsMetadata) return;
    TorrentSpec spec;
    spec.magnet = content_.source.magnet;
    add_to_swarm(std::move(spec));
}

void Download::use_staging() {
    if (!transfer_.is_joined() && destination_.record().wants_all() &&
        destination_.wanted(content_.manifest).total_size == 0) {
        if (!move_into_place()) return;
        listener_.on_done({destination_.path(), content_.wanted_bytes,
                           duration_cast<milliseconds>(engine_.now() - started_)});
        return finish();
    }
    destination_.staging().save_manifest(staged_as_draft_ ? manifest::draft_of(content_.source.manifest)
                                                          : content_.source.manifest);
    if (!destination_.shares_files()) require_space();
    begin_transfer();
}

void Download::require_space() {
    const auto measure = [this] { return destination_.missing_space(content_.manifest); };
    torrent_.space.reset();
    torrent_.space = engine_.space().reserve({measure(), measure}, options_.target, content_.manifest.name,
                                             "free some space, or " + options_.advice.other_directory);
}

void Download::begin_transfer() {
    const bool begun = is_there(destination_.content_path());
    if (!begun && !options_.reuse.empty() && !is_there(options_.reuse))
        throw file_error(options_.reuse.string(), ENOENT);
    std::optional<ResumedPieces> found = find_resumed_pieces(claim_, transfer_);
    if (!found) return torrent_.begin(Queued{});
    if (destination_.shares_files()) require_space();
    resumed_ = std::move(*found);
    claim_.forget_older_version();
    content_.wanted_pieces = count_pieces(content_.manifest, destination_.record().file_choices);
    if (!std::exchange(has_begun_, true) && (begun || any_set(resumed_.have) || !options_.reuse.empty()))
        listener_.on_resumed(static_cast<std::uint32_t>(std::ranges::count(resumed_.have, true)));
    join_with_pieces();
}

void Download::rejoin(Torrent& /*torrent*/, const std::optional<std::vector<bool>>& have) {
    if (!have) {
        torrent_.begin(Queued{});
        claim_.attempt();
        return follow_claim();
    }
    resumed_.have = *have;
    join_with_pieces();
}

void Download::join_with_pieces() {
    TorrentSpec spec;
    spec.have = resumed_.have;
    spec.swarm_state = std::exchange(resumed_.swarm_state, {});
    saved_pieces_ = static_cast<std::uint32_t>(std::ranges::count(spec.have, true));
    add_to_swarm(std::move(spec));
    const std::string& bytes = content_.source.manifest;
    if (any_set(transfer_.files()->unchecked()))
        engine_.check_pieces(
            torrent_,
            content_.lacks_hashes() ? manifest::with_piece_hashes(bytes, content_.accepted_hashes()) : bytes,
            content_.manifest);
    const auto warn_of_store = [this](const std::string& url, const std::string& why) {
        listener_.on_warning(fmt::format("no host has the release, and {} cannot supply it: {}", url, why));
    };
    transfer_.start_web_seeds(prober_, bytes, content_.manifest,
                              std::bind_front(&DownloadListener::on_web_seed_failed, &listener_),
                              options_.uses_stores ? warn_of_store : StoreSeed::OnFailure(), engine_.now());
    restarts_timeout_ = true;
}

void Download::use_what_is_in_place() {
    transfer_.leave();
    if (options_.sync) destination_.flush_in_place();
    claim_.release();
    const std::filesystem::path path = destination_.path();
    if (!options_.force && destination_.record().wants_all())
        if (const auto extra = manifest::extra_paths(content_.manifest, path); !extra.empty())
            listener_.on_warning(fmt::format("{} contains {} that the torrent does not list, such as {}: {}",
                                             path.string(), count_of(extra.size(), "file"),
                                             printable(extra.front()), options_.advice.extra_files));
    listener_.on_done({path, content_.wanted_bytes, 0ms, 0, true});
    const bool stays = options_.goals.any() && options_.goals.seed_for != 0ms;
    if (!stays || !destination_.record().wants_all()) return finish();
    TorrentSpec spec;
    spec.have.assign(content_.manifest.piece_count, true);
    spec.read_only = true;
    add_to_swarm(std::move(spec));
    serve();
}

void Download::add_to_swarm(TorrentSpec spec) {
    if (has_manifest())
        spec.manifest =
            content_.late_hashes ? manifest::draft_of(content_.source.manifest) : content_.source.manifest;
    spec.draft.hashes = content_.late_hashes;
    spec.draft.write_back = options_.sync;
    spec.label = content_.source.label;
    spec.trackers = options_.trackers;
    spec.peers = options_.peers;
    engine_.join(torrent_, std::move(spec), has_manifest() ? &content_.manifest : nullptr);
    torrent_.end_work();
}

void Download::serve() {
    const TimePoint now = engine_.now();
    torrent_.end_work();
    torrent_.space.reset();
    transfer_.stop_web_seeds();
    linger_.begin(now, now - started_, !content_.manifest.trackers.empty() || !options_.trackers.empty());
    torrent_.watch =
        std::make_unique<ContentWatch>(destination_.wanted(content_.manifest), destination_.path());
    torrent_.watch->ignore_empty_files();
    if (const auto first = std::exchange(claim_.first_stamps(), std::nullopt))
        torrent_.watch->extend_back_to(*first);
}

void Download::content_changed(Torrent& /*torrent*/, const std::string& seen, bool /*is_damaged*/) {
    engine_.inspect(torrent_, {seen},
                    recheck_served(content_.source.manifest, destination_.wanted(content_.manifest),
                                   destination_.path()));
}

void Download::inspected(Torrent& /*torrent*/, Inspecting ended) {
    if (!engine_.serve_again(torrent_, ended)) throw changed_while_seeded(destination_.path(), ended.change);
}

void Download::poll_seeding() {
    constexpr std::size_t kFilesPerPoll = 200;
    const TimePoint now = engine_.now();
    const TorrentStatus status = read_status(now);
    if (claim_.is_asked_to_leave()) return finish();
    Engine::check_files(torrent_, kFilesPerPoll);
    if (over_) return;
    const Inspecting* const inspection = torrent_.inspection();
    if (inspection != nullptr) claim_.checking()(inspection->check->progress());
    const auto action = inspection != nullptr ? LingerRule::Action::kStay : linger_.poll(status, now);
    if (action == LingerRule::Action::kLeave) return finish();
    if (action == LingerRule::Action::kAnnounce) swarm_.reannounce(transfer_.id());
    if (now - last_report_ >= kReportEvery) report(status, now);
}

void Download::on_event(Torrent& /*torrent*/, const Event& event) {
    if (const auto* const metadata = std::get_if<MetadataReceived>(&event)) {
        if (has_manifest()) return;
        torrent_.begin(Queued{});
        claim_.accept_manifest(metadata->manifest, Transfer::validate(*metadata, content_.source.label));
        follow_claim();
    } else if (std::holds_alternative<MetadataRejected>(event)) {
        if (!std::exchange(metadata_rejected_, true))
            listener_.on_warning("a peer sent metadata that does not match the link");
    } else if (const auto* const received = std::get_if<PieceLayersReceived>(&event)) {
        if (!growing()) return;
        content_.source.manifest =
            manifest::add_piece_layers(content_.source.manifest, received->layers, content_.source.label);
        destination_.staging().save_manifest(content_.source.manifest);
    } else if (std::holds_alternative<ContentChecked>(event)) {
        // The session would download a piece that it misses straight to the final path.
        if (downloading() && destination_.reads_in_place() &&
            swarm_.status(transfer_.id()).pieces_have < saved_pieces_)
            restage();
    } else if (const auto* const data = std::get_if<ResumeDataReady>(&event)) {
        on_resume_data(*data);
    } else if (const auto* const failure = std::get_if<TorrentFailed>(&event)) {
        on_failed(*failure);
    } else if (std::holds_alternative<TrackerAnswered>(event)) {
        health_.trackers().answered();
        if (torrent_.is<Flushing>() || torrent_.watch) linger_.on_tracker_answered();
    } else if (const auto* const tracker = std::get_if<TrackerFailed>(&event)) {
        health_.trackers().failed(fmt::format("{}: {}", tracker->url, tracker->why), engine_.now());
    } else if (const auto* const rejected = std::get_if<PieceRejected>(&event)) {
        listener_.on_warning(health_.piece_rejected(*rejected));
    }
}

void Download::restage() {
    listener_.on_warning(destination_.path().string() +
                         " changed during the update, so all of it is replaced");
    transfer_.leave();
    destination_.stage_everything(
        {.manifest_bytes = content_.source.manifest, .progress = claim_.checking()});
    require_space();
    begin_transfer();
}

bool Download::move_into_place() {
    for (const auto& file : destination_.replaced_files(content_.manifest, ReplacedFiles::kMinBytes))
        replaced_.hold(file);
    const auto keep_stamps = [this](ContentWatch verified) { claim_.first_stamps() = std::move(verified); };
    if (!transfer_.deliver(content_.manifest, {.sync = options_.sync,
                                               .note_verified = true,
                                               .after_rename = keep_stamps,
                                               .progress = claim_.checking(),
                                               .manifest_bytes = content_.source.manifest})) {
        restage();
        return false;
    }
    claim_.commit_delivery();
    return true;
}

void Download::deliver(Torrent& /*torrent*/) {
    if (content_.lacks_hashes() || !engine_.is_intact(torrent_, content_.source.manifest, content_.manifest))
        return;
    const std::uint64_t downloaded = swarm_.status(transfer_.id()).downloaded;
    if (!move_into_place()) return;
    serve();
    listener_.on_done({destination_.path(), content_.wanted_bytes,
                       duration_cast<milliseconds>(engine_.now() - started_), downloaded, false,
                       swarm_.card_use()});
    tick();
}

void Download::on_resume_data(const ResumeDataReady& data) {
    const bool stopping = torrent_.is<Stopping>();
    if (!downloading() && !stopping) return;
    try {
        if (const StagedFiles* const files = transfer_.files())
            save_download(destination_, content_, *files, writes_lost_ ? ResumeDataReady{} : data, stopping);
    } catch (const Error& error) {
        // A full disk: the content itself tells the next run how far this one came.
        listener_.on_warning(error.what());
    }
    if (stopping) finish();
}

void Download::on_failed(const TorrentFailed& failure) {
    if (failure.writes_lost) throw LostWriteError(failure.path, failure.error_number);
    if (torrent_.watch) {
        // Reads fail at the very moment of the delivery, and each of them is reported.
        const bool first = !first_retry_;
        if (first) first_retry_ = engine_.now();
        if (first || (failure.error_number == ENOENT && engine_.now() - *first_retry_ < 1s))
            return swarm_.retry(transfer_.id());
        listener_.on_warning(fmt::format("seeding stopped: {}: {}", failure.path, failure.why));
        return finish();
    }
    if (destination_.reads_in_place() && !failure.path.empty() &&
        !failure.path.starts_with(destination_.staging().folder().native()))
        return restage();
    const std::string name = failure.path.empty() ? destination_.path().string() : failure.path;
    if (failure.error_number != 0) throw file_error(name, failure.error_number);
    throw has_manifest() ? Error(ExitCode::kFailed, name, failure.why)
                         : Error(ExitCode::kBadTorrent, content_.source.label, failure.why);
}

void Download::tick() {
    if (over_) return;
    guarded(torrent_, [&] {
        const TimePoint now = engine_.now();
        if (torrent_.is<Stopping>() && now >= stop_deadline_) return finish();
        if (claim_.poll(now)) {
            health_.content_begins(now - claim_.inherited_stall());
            return follow_claim();
        }
        if (!transfer_.is_joined() || torrent_.is<Stopping>()) return;
        if (downloading()) {
            transfer_.poll_web_seeds(now, health_.without_progress(now) >= kStalledAfter);
            const StoreSeed* const store = transfer_.store();
            if (store != nullptr && store->is_receiving() && store->failure().empty())
                restarts_timeout_ = true;
        }
        if (transfer_.check() && torrent_.is<Flushing>()) {
            claim_.checking()(transfer_.check()->progress());
            restarts_timeout_ = true;
        } else if (torrent_.watch) {
            poll_seeding();
        } else if (now - last_report_ >= kReportEvery) {
            const TorrentStatus status = read_status(now);
            report(status, now);
            supervise(status, now);
        }
    });
}

TorrentStatus Download::read_status(TimePoint now) {
    if (const auto warning = health_.trackers().warning(now)) listener_.on_warning(*warning);
    TorrentStatus status = swarm_.status(transfer_.id());
    if (std::exchange(restarts_timeout_, false)) {
        health_.content_begins(now - claim_.inherited_stall());
        health_.count_from(status);
    }
    if (torrent_.space && status.state == TorrentStatus::State::kDownloading)
        torrent_.space->shrink(status.bytes - std::min(status.bytes, status.bytes_have));
    if (status.pieces > 0) status.pieces = content_.wanted_pieces;
    health_.look(status, now);
    return status;
}

void Download::report(const TorrentStatus& status, TimePoint now) {
    const bool done = torrent_.watch != nullptr;
    last_report_ = now;
    DownloadProgress progress = health_.measure(status, done, now);
    if (!done && health_.without_progress(now) >= kStalledAfter) progress.stalled = why_stalled(status);
    listener_.on_progress(progress);
    // A download that ends at once leaves this to its destructor, because the disk would delay its end.
    if (done) replaced_.free_deleted();
}

void Download::supervise(const TorrentStatus& status, TimePoint now) {
    if (std::exchange(reported_bytes_, status.downloaded) < status.downloaded ||
        now - status.origins_at_work < kReportEvery)
        claim_.note_progress();
    const auto waited = health_.without_progress(now);
    // An origin sends older torrents first. Waiting behind those of the same command is no failure.
    if (options_.timeout && std::min(waited, now - status.origins_at_work) >= *options_.timeout)
        time_out(status);
    if (!torrent_.is<Flushing>())
        transfer_.ask_for_peers(duration_cast<milliseconds>(waited), !health_.trackers().failure().empty());
    const auto save_every = kSaveEvery * (1 + content_.manifest.files.size() / kFilesPerSave);
    if (downloading() && now - last_save_ >= save_every && status.pieces_have != saved_pieces_) {
        last_save_ = now;
        saved_pieces_ = status.pieces_have;
        swarm_.request_resume_data(transfer_.id());
    }
}

void Download::time_out(const TorrentStatus& status) const {
    if (!has_manifest() && metadata_rejected_) {
        const Magnet magnet = parse_magnet(content_.source.magnet);
        const bool both = !magnet.info_hash_v1.empty() && !magnet.info_hash_v2.empty();
        throw Error(ExitCode::kBadTorrent, content_.source.label,
                    both ? "no peer sent metadata that matches both info-hashes, which probably belong to "
                           "two different torrents"
                         : "no peer sent metadata that matches the info-hash",
                    "check the magnet link");
    }
    throw Error(ExitCode::kNoPeer, content_.source.label, "timed out: " + why_stalled(status),
                status.peers_known == 0 ? options_.advice.no_peers : "");
}

std::string Download::why_stalled(const TorrentStatus& status) const {
    const std::string web_seeds = transfer_.web_seeds() ? transfer_.web_seeds()->failures_text() : "";
    const std::string store = transfer_.store() ? transfer_.store()->failure() : "";
    return health_.why_nothing_arrives(status) + (web_seeds.empty() ? "" : "; " + web_seeds) +
           (store.empty() ? "" : "; " + store);
}

}  // namespace shoal::client
