#include "client/daemon/torrents/content_delivery.hpp"

#include <utility>

#include "client/receive/staging/link_check.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::daemon {
namespace {

void compare_staged(const std::shared_ptr<Flushing::Comparison>& result, const manifest::Manifest& files,
                    const std::filesystem::path& staged, const std::filesystem::path& live,
                    const client::FileJobs::Stopped& stopped) {
    result->unchanged =
        client::find_unchanged_files(files, staged, live, [&](const auto&) { return !stopped(); });
    result->done = true;
}

}  // namespace

void ContentDelivery::choices_changed(Torrent& torrent) {
    if (!torrent.transfer.is_joined()) return;  // it is told when it joins
    if (torrent.defer_choices()) return;
    const auto facts =
        torrent.owns_place() && !torrent.single_file ? facts_of(parts_.store, torrent) : std::nullopt;
    if (facts) {
        std::vector<bool> whole;
        const std::vector<std::uint64_t> done = parts_.swarm.file_progress(torrent.transfer.id());
        for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
            // While it is looked at, nothing is known that was not before.
            const bool looking = torrent.joining || torrent.checking();
            whole.push_back(looking || (number < done.size() && done[number] == file.size));
        });
        const bool more_staged = torrent.destination.stage_missing_files(*facts, whole);
        if (torrent.record.awaits_files()) {
            parts_.staging.open(torrent);
            torrent.destination.prepare(*facts);
        }
        // Before anything of them is written: a daemon that is killed must know that they are not complete.
        parts_.saver.write(torrent);
        if (more_staged)
            parts_.swarm.place_files(torrent.transfer.id(), torrent.destination.staged_paths(*facts));
    }
    parts_.swarm.choose_files(torrent.transfer.id(), torrent.record.file_choices);
    if (!facts) return;
    if (torrent.record.awaits_files()) return torrent.request_flush();
    torrent.watch.reset();
    parts_.places.watch(torrent);
}

void ContentDelivery::flushed(Torrent& torrent) {
    Flushing flushing = std::get<Flushing>(torrent.end_work());
    // Others were chosen meanwhile: it is told again when these are there too.
    if (!torrent.record.file_choices.empty() && !parts_.places.has_all_wanted(torrent)) return;
    if (torrent.record.awaits_files() && !torrent.destination.has_staging()) return;
    if (awaits_disk(torrent, flushing)) return;
    if (!torrent.record.needs_delivery()) return announce_done(torrent);
    const TorrentRecord& record = torrent.record;
    const std::string bytes = parts_.store.manifest(record.number).value_or("");
    auto facts = std::make_unique<const manifest::Manifest>(manifest::parse_manifest(bytes, record.name));
    const bool resumed = torrent.destination.holds_staging() && torrent.destination.resume_delivery(*facts);
    if (!resumed && !parts_.engine.is_intact(torrent, bytes, *facts)) {
        if (torrent.is<Flushing>()) starter_.jobs().cancel(torrent.number());  // a comparison is out of date
        return;
    }
    if (!resumed && !deliver(torrent, *facts, std::move(flushing))) return;
    std::map<std::uint32_t, std::string> paths;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (!record.is_staged() && record.wants(number) && !record.is_placed(number))
            paths[number] = record.name + "/" + file.path;
    });
    unstored_renames_.insert(record.folder);
    torrent.begin(Delivering{paths.size(), false, std::move(facts)});
    record.is_staged() ? parts_.swarm.move(torrent.transfer.id(), record.folder)
                       : parts_.swarm.place_files(torrent.transfer.id(), paths);
}

bool ContentDelivery::awaits_disk(Torrent& torrent, Flushing& flushing) {
    const TorrentRecord& record = torrent.record;
    if (!record.needs_delivery() && (record.done_at != 0 || torrent.is_source())) return false;
    if (flushing.stored && *flushing.stored) return false;
    if (!flushing.stored) {
        client::FlushQueue::Request request;
        if (record.needs_delivery()) request.written = torrent.destination.staging_layout().content("");
        if (record.needs_delivery() && torrent.files > kMaxSeparateFlushes)
            request.descriptor = torrent.destination.staging().descriptor();
        if (!record.is_staged() || (record.may_replace() && !torrent.single_file))
            request.existing = torrent.destination.path();
        flushing.stored = parts_.flushes.add(torrent.number(), std::move(request));
    }
    torrent.begin(flushing);
    return true;
}

bool ContentDelivery::awaits_comparison(Torrent& torrent, const manifest::Manifest& facts,
                                        Flushing& flushing) {
    if (!client::replaces_directory(facts, torrent.record)) return false;
    if (flushing.comparison && flushing.comparison->done) return false;
    if (!flushing.comparison) {
        flushing.comparison = std::make_shared<Flushing::Comparison>();
        starter_.jobs().start(
            torrent.number(),
            std::bind_front(compare_staged, flushing.comparison,
                            client::incoming_files(facts, torrent.record),
                            torrent.destination.staging_layout().content(torrent.record.name),
                            torrent.destination.path()));
    }
    torrent.begin(flushing);
    return true;
}

bool ContentDelivery::deliver(Torrent& torrent, const manifest::Manifest& facts, Flushing flushing) {
    client::Destination& destination = torrent.destination;
    client::DeliveryOptions options{
        .keep_old = parts_.settings.options().keep_old && !destination.has_linked(),
        .durable = client::Durable::kLater};
    if (!torrent.record.is_staged()) {
        // The swarm may not have received the choice yet; then the next check finds them.
        if (!destination.compare_awaited(facts).empty()) return false;
        if (const Torrent* const source = parts_.places.source_at(torrent))
            throw source_is_read_only(*source);
        if (const auto link = destination.find_link(facts)) throw client::link_error(*link);
    }
    if (const auto obstacle = destination.find_obstacle(facts)) {
        parts_.outcomes.fail(
            torrent, TroubleReason::kPlaceTaken,
            obstacle->string() +
                " appeared while it was downloaded: move it away, or start the torrent again to "
                "have it replaced");
        return false;
    }
    if (torrent.record.is_staged()) {
        if (std::error_code error; is_symlink(destination.path(), error))
            throw client::link_error(destination.path());
        parts_.places.require_replaceable(torrent);
        options.before_rename = [&] { take_over_place(torrent); };
    }
    if (awaits_comparison(torrent, facts, flushing)) return false;
    if (flushing.comparison && flushing.comparison->done) options.unchanged = &flushing.comparison->unchanged;
    if (torrent.record.is_repair()) {
        options.superseded = parts_.places.files_of_other_owners(torrent);
        options.is_undisturbed = ContentPlaces::has_verified_stamps(torrent, facts);
    }
    if (torrent.record.role == TorrentRole::kRelease) options.unlisted_beside = torrent.record.folder;
    options.after_rename = [&](client::ContentWatch verified) {
        torrent.first_stamps = std::make_unique<client::ContentWatch>(std::move(verified));
    };
    if (torrent.transfer.deliver(facts, std::move(options))) return true;
    destination.stage_everything({.manifest_bytes = {}});
    starter_.restart(torrent);
    return false;
}

void ContentDelivery::take_over_place(Torrent& torrent) {
    // The owners give up first: a daemon that is killed in between has nobody who writes there.
    while (Torrent* const owner = parts_.places.other_owner(torrent)) {
        starter_.leave(*owner);
        owner->destination.displace();
        owner->reset_activity();
        parts_.saver.write(*owner);
        // Somebody wanted it so: that is no trouble, but it is told.
        owner->trouble = TroubleKind::kNone;
        owner->trouble_text = ContentPlaces::not_its_own(*owner, torrent).what();
        log::info("content taken over", {{"path", torrent.destination.path().string()},
                                         {"by", std::to_string(torrent.record.number)},
                                         {"from", std::to_string(owner->record.number)}});
    }
    torrent.destination.accept(false);
}

bool ContentDelivery::content_moved(Torrent& torrent, const Delivering& delivery) {
    if (unstored_renames_.contains(torrent.record.folder)) require_stored_renames(torrent.record.folder);
    unstored_renames_.erase(torrent.record.folder);
    torrent.destination.commit();
    if (torrent.record.file_choices.empty()) {
        // A client that waits for the content need not wait for the next activity report.
        torrent.activity.state = Torrent::State::kFinished;
        torrent.activity.done = torrent.activity.wanted_done = torrent.activity.wanted = torrent.size;
    }
    if (torrent.record.is_partial())
        parts_.swarm.place_files(torrent.transfer.id(), torrent.destination.staged_paths(*delivery.facts));
    announce_done(torrent, delivery.facts.get());
    parts_.staging.retire(torrent);
    if (!delivery.choices_changed) return torrent.watch != nullptr;
    parts_.staging.flush_state();  // the staging directory is needed again
    choices_changed(torrent);
    return false;
}

void ContentDelivery::file_placed(Torrent& torrent, const client::FilePlaced& placed) {
    // Ignore files that went the other way, into the staging directory.
    if (!placed.path.starts_with(torrent.record.name + "/") || !torrent.count_placed_file()) return;
    const Delivering delivery = std::get<Delivering>(torrent.end_work());
    torrent.destination.commit();
    torrent.watch.reset();
    log::info("newly selected files delivered", {torrent.log_id(), torrent.log_name()});
    announce_done(torrent);
    parts_.saver.write(torrent);
    parts_.staging.flush_state();  // until then, only the staging directory's note tells of the delivery
    StagingPool::drop(torrent);
    if (delivery.choices_changed) choices_changed(torrent);
    parts_.places.watch(torrent);
}

void ContentDelivery::abort(Torrent& torrent) {
    const Work ended = torrent.end_work();
    const auto* const delivery = std::get_if<Delivering>(&ended);
    if (delivery != nullptr && delivery->choices_changed) choices_changed(torrent);
}

void ContentDelivery::announce_done(Torrent& torrent, const manifest::Manifest* facts) {
    const bool first_time = torrent.record.done_at == 0;
    if (first_time) {
        torrent.record.done_at = parts_.clock();
        torrent.record.hook_owed = parts_.settings.options().done_hook;
    }
    if (!torrent.watch) parts_.places.watch(torrent, facts);
    // Before the hidden folder goes, see StagingPool: a daemon that is killed then must find the content
    // where it is. What the session knows follows, in most cases before that is written.
    parts_.saver.write_soon(torrent);
    if (!StateSaver::knows_all(torrent)) parts_.saver.save_now(torrent);
    if (first_time) log::info("torrent done", {torrent.log_id(), torrent.log_name()});
    if (!torrent.record.hook_owed || std::exchange(torrent.hook_noticed, true)) return;
    if (!first_time)
        log::info("running the pending hook of a completed torrent", {torrent.log_id(), torrent.log_name()});
    parts_.outcomes.notify(TorrentNotice::Kind::kDone, torrent);
}

}  // namespace shoal::daemon
