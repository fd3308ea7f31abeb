#include "client/daemon/torrents/torrent_starter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/receive/destination_check.hpp"
#include "client/receive/staging/finish_move.hpp"
#include "client/receive/staging/link_check.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using State = Torrent::State;

constexpr std::size_t kSmallManifest = 1024;  // bytes: reading it takes longer than a copy takes room
constexpr int kJoinsAtOnce = 20;              // the control port waits for as long

/// Returns whether a joining torrent only has to be served.
bool may_stay_dormant(const Torrent& torrent, const client::TorrentSpec& spec) {
    const TorrentRecord& record = torrent.record;
    return client::all_set(spec.have) && record.done_at != 0 && !record.hook_owed && torrent.owns_place() &&
           !spec.check && !record.is_partial() && record.trackers.empty();
}

fs::path partial_release(const TorrentRecord& record) {
    return fs::path(record.folder).parent_path() / client::kPartialRelease;
}

/// Hard links from before a restart are made again, because nothing is known about them any more.
bool starts_from_older(const Torrent& torrent, const manifest::Manifest& facts) {
    const TorrentRecord& record = torrent.record;
    if (!record.is_staged()) return false;
    if (!record.reuse.empty()) return true;
    if (!record.may_replace() || torrent.destination.has_linked()) return false;
    return (record.role == TorrentRole::kRelease && client::is_there(partial_release(record))) ||
           client::has_hard_links(facts, torrent.destination.content_path());
}

/// Returns the bytes that the wanted files of a staged torrent will still take, or somewhat more if that
/// fits.
std::uint64_t needed_space(const Torrent& torrent, const manifest::Manifest& facts, bool begun) {
    const TorrentRecord& record = torrent.record;
    if (!begun && record.file_choices.empty()) return facts.total_size;
    if (torrent.destination.has_linked() && !record.have.empty()) {
        // Most files of such a release are complete, and counting its pieces avoids a stat for each.
        const auto missing =
            static_cast<std::uint64_t>(std::count(record.have.begin(), record.have.end(), false));
        const std::uint64_t at_most = std::min(facts.total_size, missing * facts.piece_size);
        const auto free = client::FreeSpace::of(record.folder);
        if (!free || at_most + client::kSpaceForNotes <= free->bytes()) return at_most;
    }
    return torrent.destination.missing_space(facts);
}

}  // namespace

void TorrentStarter::take_facts(Torrent& torrent, const manifest::Manifest& facts) {
    parts_.torrents.name_hashes(torrent, {facts.info_hash_v1, facts.info_hash_v2});
    torrent.has_metadata = true;
    torrent.is_private = facts.is_private;
    torrent.pieces = facts.piece_count;
    torrent.piece_size = facts.piece_size;
    torrent.files = count_files(facts);
    torrent.single_file = facts.single_file;
    torrent.has_web_seeds = !facts.web_seeds.empty();
    torrent.size = torrent.activity.wanted = facts.total_size;
    torrent.record.name = facts.name;
}

std::shared_ptr<client::PromisedSpace::Promise> TorrentStarter::find_room(Torrent& torrent,
                                                                          const manifest::Manifest& facts,
                                                                          bool begun) {
    constexpr std::size_t kFewFiles = 16;
    const TorrentRecord& record = torrent.record;
    // A channel deletes older releases when its disk is full. A mere promise to others must not cause that.
    client::PromisedSpace::Promise wanted{.bytes = needed_space(torrent, facts, begun),
                                          .is_urgent = record.first};
    if (torrent.files <= kFewFiles)
        wanted.measure = [&torrent, facts] { return torrent.destination.missing_space(facts); };
    if (torrent.trouble_reason == TroubleReason::kDiskFull) torrent.clear_error();
    try {
        return parts_.engine.space().reserve(
            std::move(wanted), record.folder, record.name,
            record.first ? "free some space" : "free some space, then 'shoal resume' it");
    } catch (const client::NoSpaceError& shortage) {
        torrent.clear_error();
        if (!torrent.transfer.is_joined()) torrent.activity.state = State::kDownloading;
        parts_.outcomes.fail(torrent, TroubleReason::kDiskFull, shortage.what(), shortage.missing_bytes);
        return nullptr;
    }
}

void TorrentStarter::join_in_turn(Torrent& torrent, const std::string& manifest_bytes) {
    TorrentRecord& record = torrent.record;
    if (manifest_bytes.empty() || record.is_displaced() || !parts_.queue.full(torrent))
        return join(torrent, manifest_bytes);
    const manifest::Manifest facts = manifest::parse_manifest(manifest_bytes, record.name);
    take_facts(torrent, facts);
    // What lies in its place may be somebody else's.
    if (!record.is_staged() && record.have.empty()) torrent.destination.distrust();
    client::TorrentActivity& activity = torrent.activity;
    activity.paused = !record.started;
    const bool complete = record.done_at != 0 && torrent.owns_place();
    if (complete) activity.wanted_done = activity.done = torrent.size;
    activity.state = complete                 ? State::kFinished
                     : record.is_unverified() ? State::kCheckWaiting
                                              : State::kDownloading;
    torrent.begin(Queued{manifest_bytes.size() <= kSmallManifest ? manifest_bytes : std::string()});
    parts_.queue.wait(torrent);
}

bool TorrentStarter::join_waiting() {
    if (parts_.staging.retired() >= parts_.settings.options().fitting) parts_.staging.flush_state();
    // Each torrent that waits for the disk keeps its lock file open.
    if (parts_.flushes.waiting() >= parts_.settings.options().fitting) return false;
    for (int joins = 0; joins < kJoinsAtOnce; ++joins) {
        Torrent* const torrent = parts_.queue.next();
        if (torrent == nullptr) {
            if (!parts_.queue.has_waiting()) parts_.staging.remove_spares();
            return false;
        }
        parts_.outcomes.guarded(*torrent, [&] {
            const std::string manifest = std::get<Queued>(torrent->work()).manifest;
            manifest.empty() ? join(*torrent) : join(*torrent, manifest);
        });
    }
    return true;
}

void TorrentStarter::join(Torrent& torrent, const std::string& manifest_bytes, bool inspected) {
    TorrentRecord& record = torrent.record;
    if (torrent.is<Queued>() || torrent.is<Standby>()) torrent.end_work();
    torrent.activity = {};
    if (record.is_displaced()) {
        torrent.activity.paused = true;
        if (const auto facts = facts_of(parts_.store, torrent)) take_facts(torrent, *facts);
        torrent.trouble_text =
            Error(ExitCode::kFailed, torrent.destination.path().string(), "belongs to another torrent now",
                  "remove one of them, or give one of them another directory")
                .what();
        return;
    }
    client::TorrentSpec spec;
    spec.label = record.name;
    spec.paused = !record.started;
    spec.read_only = torrent.is_source();
    spec.draft.write_back = true;
    const client::Magnet magnet =
        record.magnet.empty() ? client::Magnet{} : client::parse_magnet(record.magnet);
    std::vector<std::string> hosts;
    for (const std::string& peer : magnet.peers) {
        if (const auto literal = Endpoint::parse(peer))
            spec.peers.push_back(*literal);
        else
            hosts.push_back(peer);
    }
    std::shared_ptr<client::PromisedSpace::Promise> need;
    manifest::Manifest facts;
    if (manifest_bytes.empty()) {
        if (record.magnet.empty())
            throw Error(ExitCode::kFailed, record.name, "its .torrent is missing from the state directory",
                        "add it again");
        spec.magnet = record.magnet;
        parts_.torrents.name_hashes(torrent, {magnet.info_hash_v1, magnet.info_hash_v2});
        if (copies_.defers_to_copy(torrent, nullptr)) return;
    } else {
        facts = manifest::parse_manifest(manifest_bytes, record.name);
        take_facts(torrent, facts);
        if (!record.moving_to.empty()) return resume_move(torrent, facts);
        spec.manifest = manifest_bytes;
        spec.read_manifest = parts_.store.manifest_reader(record.number);
        // Bits of other content say nothing about this one.
        if (record.have.size() == facts.piece_count) spec.have = record.have;
        spec.swarm_state = record.swarm_state;
        const bool begun = inspected || parts_.places.inspect(torrent, facts, spec);
        if (record.is_unverified()) {
            if (record.started) return inspect(torrent, {.match = torrent.match()});
            torrent.activity.state = State::kCheckWaiting;
            torrent.activity.paused = true;
            return;
        }
        if (const auto link =
                client::all_set(spec.have) ? std::nullopt : torrent.destination.find_link(facts))
            throw client::link_error(*link);
        if (copies_.defers_to_copy(torrent, &facts)) return;
        // A copy may share its blocks with the older version, so what is needed shows only after it.
        const bool copies = starts_from_older(torrent, facts) ||
                            (record.is_staged() && !torrent.transfer.has_reused() &&
                             !client::all_set(spec.have) && copies_.delivered_copy(torrent) != nullptr);
        if (record.is_staged() && record.started && !copies && !client::all_set(spec.have)) {
            need = find_room(torrent, facts, begun);
            if (!need) return;
        }
        if (record.needs_delivery())
            parts_.staging.open(torrent);
        else
            StagingPool::remove_leftovers(torrent);
        if (torrent.destination.has_staging() && !client::all_set(spec.have))
            torrent.destination.prepare(facts);
        if (copies) return begin_copy(torrent, facts, manifest_bytes);
        spec.dormant = may_stay_dormant(torrent, spec);
    }
    spec.seconds_seeding = record.seconds_seeding;
    spec.seconds_active = record.seconds_seeding + record.seconds_downloading;
    parts_.settings.set_limits(spec, record.settings);
    copies_.make_way_for(torrent);
    parts_.engine.join(torrent, spec, manifest_bytes.empty() ? nullptr : &facts);
    parts_.engine.check_pieces(torrent, manifest_bytes, facts);
    if (record.started) parts_.queue.joined(torrent, parts_.queue.last_tick());
    torrent.space = std::move(need);
    torrent.joining = torrent.has_metadata && !spec.check;
    // Assigning nothing would keep the memory of each.
    std::vector<bool>().swap(record.have);
    std::string().swap(record.swarm_state);
    std::string().swap(record.staged_files);
    if (!hosts.empty()) parts_.suppliers.dial_by_name(torrent, std::move(hosts));
    torrent.activity_at = parts_.clock();
    torrent.fed_at = parts_.queue.last_tick();
    if (record.started) torrent.started_at = parts_.clock();
    torrent.activity.paused = !record.started;
    if (!record.trackers.empty()) parts_.swarm.set_trackers(torrent.transfer.id(), record.trackers);
    if (record.started && !spec.dormant) parts_.suppliers.start_web_seeds(torrent);
}

void TorrentStarter::withdraw(Torrent& torrent) {
    auto watch = std::move(torrent.watch);  // it tells damage from an edit
    leave(torrent);
    torrent.watch = std::move(watch);
    torrent.destination.distrust();
    torrent.forget_pieces();
    torrent.clear_error();
    torrent.reset_activity();
    parts_.traffic.update(torrent);
    parts_.saver.touch_soon(torrent);
}

void TorrentStarter::inspect(Torrent& torrent, Inspecting inspection) {
    const std::string bytes = parts_.store.manifest(torrent.number()).value_or("");
    client::BackgroundCheck::Work work = client::check_destination(
        torrent.destination, bytes, manifest::parse_manifest(bytes, torrent.record.name));
    if (const auto earlier = std::exchange(torrent.earlier_source, nullptr))
        work = [earlier, bytes, root = torrent.destination.path(),
                all = std::move(work)](const auto& progress) {
            client::CheckResult result{
                client::ContentWatch(manifest::parse_manifest(bytes, root.string()), root)};
            result.pieces = client::verify_source(bytes, *earlier, root, progress);
            return client::all_set(result.pieces) ? result : all(progress);
        };
    withdraw(torrent);
    parts_.engine.inspect(torrent, std::move(inspection), std::move(work));
    torrent.show_preparing();
    parts_.queue.joined(torrent, parts_.queue.last_tick());
}

void TorrentStarter::leave(Torrent& torrent, bool delete_content) {
    if (!torrent.transfer.is_joined() && !torrent.is<Standby>() && !torrent.is<Inspecting>()) return;
    end_run(torrent);
    torrent.transfer.leave(delete_content);
}

void TorrentStarter::end_run(Torrent& torrent) {
    jobs_.cancel(torrent.number());
    parts_.queue.over(torrent);
    torrent.space.reset();
    torrent.watch.reset();
    torrent.first_stamps.reset();
    torrent.end_run(parts_.clock());
    torrent.end_work();
    torrent.joining = false;
}

void TorrentStarter::forget_pieces(Torrent& torrent) {
    leave(torrent);
    // The next join finishes an interrupted move, as it does after a restart.
    if (!torrent.record.moving_to.empty()) torrent.destination.exchange_staging();
    torrent.reset_activity();
    parts_.saver.write_without_pieces(torrent);
}

void TorrentStarter::rejoin(Torrent& torrent, std::vector<bool> have) {
    end_run(torrent);
    torrent.record.have = std::move(have);
    torrent.clear_error();
    torrent.reset_activity();
    parts_.traffic.update(torrent);
    parts_.saver.touch_soon(torrent);
    join(torrent);
}

void TorrentStarter::begin_update(Torrent& torrent) {
    TorrentRecord& record = torrent.record;
    if (const auto link = parts_.places.find_link(torrent)) throw client::link_error(*link);
    parts_.places.require_replaceable(torrent);
    leave(torrent);
    torrent.forget_pieces();
    torrent.permit_repair();
    torrent.destination.stage();
    // Before anything is made: a daemon that is killed now goes on with it, and writes nothing to its place.
    parts_.store.save(record);
    log::info("update begun", {torrent.log_id(), torrent.log_name(), {"from", record.reuse}});
    join(torrent);
}

void TorrentStarter::look_at_destination(Torrent& torrent) {
    leave(torrent);
    torrent.clear_error();
    torrent.forget_pieces();
    torrent.destination.start_over(torrent.is_source());
    // At once, and without the bits: nobody knows yet what is there.
    parts_.saver.write_without_pieces(torrent);
    join(torrent);
}

client::EarlierRelease TorrentStarter::earlier_release(const TorrentRecord& record) const {
    const Torrent* best = nullptr;
    for (const auto& [number, other] : parts_.torrents) {
        const TorrentRecord& theirs = other->record;
        const bool usable = theirs.role == record.role && !theirs.is_staged() && other->has_metadata &&
                            (theirs.done_at != 0 || other->watch);
        const std::vector<std::string>& labels = theirs.settings.labels;
        if (!usable || std::ranges::find_first_of(labels, record.settings.labels) == labels.end()) continue;
        best = other.get();
        if (other->destination.path() == record.reuse) break;
    }
    return best == nullptr ? client::EarlierRelease() : as_earlier(*best);
}

client::EarlierRelease TorrentStarter::as_earlier(const Torrent& torrent) const {
    client::EarlierRelease earlier{parts_.store.manifest(torrent.number()).value_or(""),
                                   torrent.destination.path(), std::nullopt};
    const client::ContentWatch* watch =
        torrent.watch && torrent.owns_place() ? torrent.watch.get() : torrent.last_watch.get();
    if (watch != nullptr && !earlier.manifest.empty()) earlier.verified = *watch;
    if (earlier.verified && !torrent.record.wants_all())
        earlier.verified->widen_to(manifest::parse_manifest(earlier.manifest, torrent.record.name));
    return earlier;
}

void TorrentStarter::begin_copy(Torrent& torrent, const manifest::Manifest& facts,
                                const std::string& manifest) {
    torrent.transfer.leave();  // the job hashes the staged files too
    TorrentRecord& record = torrent.record;
    const Torrent* const copy = copies_.delivered_copy(torrent);
    const bool has_all = copy != nullptr && copy->record.wants_all();
    if (has_all || (copy != nullptr && record.reuse.empty())) record.reuse = copy->destination.path();
    client::OlderVersion older;
    if (record.role == TorrentRole::kRelease) {
        older.partial = partial_release(record);
        const bool shares = has_all && copy->record.role == TorrentRole::kRelease && copy->record.hard_links;
        older.release = shares ? as_earlier(*copy) : earlier_release(record);
        // A repair trusts no stamp: the damage may be in a shared inode whose stamp does not show it.
        // Only trusted files are linked.
        if (client::is_there(torrent.destination.path()) || !record.hard_links)
            older.release.verified.reset();
    } else if (record.may_replace() && parts_.settings.options().keep_old) {
        record.keep_old = true;  // the old version needs files of its own
    }
    const auto prepared = std::make_shared<client::ReusedContent>();
    jobs_.start(torrent.number(),
                [prepared, job = torrent.destination.reuse_job(manifest, facts, std::move(older))](
                    const client::FileJobs::Stopped& stopped) {
                    *prepared = job([&](const manifest::CreateProgress&) { return !stopped(); });
                });
    torrent.begin(Copying{prepared});
    torrent.show_preparing();
}

void TorrentStarter::copied(Torrent& torrent, const std::exception_ptr& failure) {
    const auto prepared = std::get<Copying>(torrent.end_work()).prepared;
    if (failure) std::rethrow_exception(failure);
    torrent.record.reuse.clear();
    parts_.store.save(torrent.record);
    torrent.record.have = torrent.transfer.start_from(std::move(*prepared));
    join(torrent);
}

void TorrentStarter::resume_move(Torrent& torrent, const manifest::Manifest& facts) {
    const TorrentRecord& record = torrent.record;
    std::vector<fs::path> files;
    const auto add_files_in = [&](const fs::path& folder) {
        for_each_file(facts, [&](std::uint32_t, const manifest::FileEntry& file) {
            files.push_back(client::file_path(facts, file, folder / record.name));
        });
        // What pieces hold of files that are not wanted, see client/session/disk/storage.hpp.
        for (const std::string& hash : {facts.info_hash_v1, facts.info_hash_v2.substr(0, 40)})
            if (!hash.empty()) files.push_back(folder / fmt::format(".{}.parts", hash));
    };
    add_files_in({});
    if (record.is_staged() || record.is_partial())
        add_files_in(torrent.destination.staging_layout().content_folder());
    log::info("resuming the move", {torrent.log_id(), torrent.log_name(), {"to", record.moving_to}});
    jobs_.start(record.number, [files = std::move(files), from = record.folder,
                                to = record.moving_to](const client::FileJobs::Stopped& stopped) {
        client::finish_move(files, from, to, stopped);
    });
    torrent.begin(FinishingMove{});
    torrent.show_preparing();
}

void TorrentStarter::restart(Torrent& torrent) {
    leave(torrent);
    torrent.forget_pieces();
    join(torrent);
}

void TorrentStarter::take_metadata(Torrent& torrent, const manifest::Manifest& facts,
                                   const std::string& manifest_bytes) {
    leave(torrent);
    if (torrent.record.file_choices.empty()) {
        const client::Magnet magnet = client::parse_magnet(torrent.record.magnet);
        torrent.record.file_choices = client::select_places(facts, magnet.files).choices;
    }
    torrent.record.name = facts.name;
    torrent.destination.choose(torrent.is_source());
    // The place before the manifest: a daemon that is killed in between asks for the metadata again, and one
    // that comes back with it knows that nothing may be downloaded under the final name.
    parts_.store.save(torrent.record);
    parts_.store.save_manifest(torrent.record.number, manifest_bytes);
    join(torrent, manifest_bytes);
    parts_.saver.touch(torrent);
}

}  // namespace shoal::daemon
