#include "client/daemon/torrents/torrent_registry.hpp"

#include <algorithm>
#include <cerrno>
#include <map>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/daemon/torrents/legacy_upgrade.hpp"
#include "client/daemon/torrents/start_request.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/remove_content.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

// The system writes content out within half a minute or so; and as old may alive_at be.
constexpr std::int64_t kWrittenOut = 120 + SessionState::kSaveEvery;

/// Throws Error unless the request names complete files that the daemon can read and asks for no change to
/// them.
void require_servable(const AddRequest& request, const manifest::Manifest& manifest,
                      const std::string& folder) {
    if (request.replace || request.keep_old || !request.reuse.empty())
        throw Error(ExitCode::kUsage, "source", "cannot be combined with replace, keep-old or reuse");
    const std::filesystem::path path = std::filesystem::path(folder) / manifest.name;
    if (const std::string differs = client::tree_difference(manifest, path, manifest::Match::kBytes);
        !differs.empty())
        throw Error(ExitCode::kFileSystem, path.string(), "cannot be served: " + differs);
}

/// Decides whether a torrent that the daemon has can stay when the same content is published from `folder`.
bool already_serves(Torrent& torrent, const std::string& folder) {
    return torrent.is_source() && torrent.record.folder == folder && torrent.complete() &&
           torrent.owns_place() && torrent.trouble != TroubleKind::kLocal && torrent.watch &&
           torrent.watch->changed(torrent.watch->files()).empty();
}

/// Returns the known copy that a request for this torrent refers to, or null if it asks for another one.
Torrent* find_meant_copy(const TorrentTable& torrents, const std::string& hash, const TorrentRecord& asked) {
    if (asked.role == TorrentRole::kRelease) return torrents.copy_in(hash, asked.folder);
    for (Torrent* const copy : torrents.copies_of(hash))
        if (asked.role == TorrentRole::kDownload || copy->record.role != TorrentRole::kRelease) return copy;
    return nullptr;
}

}  // namespace

void TorrentRegistry::load() {
    parts_.store.remove_orphans();
    // State files are written through, content is not: where both ended with the machine, the state claims
    // more than there may be.
    const bool power_failed = parts_.session_state.power_failed(parts_.settings.options().boot);
    // One at a time: what all of them hold for the swarm is more than what stays.
    for (const TorrentNumber number : parts_.store.torrents()) {
        parts_.session_state.number_is_taken(number);
        load_one(number, power_failed);
    }
    for (const TorrentNumber number : parts_.torrents.numbers())
        if (Torrent& torrent = parts_.torrents.at(number); torrent.record.removing) finish_removal(torrent);
}

bool TorrentRegistry::may_have_lost(const TorrentRecord& record) const {
    const bool growing = record.is_staged() || record.is_partial() || record.done_at == 0;
    return growing || record.done_at + kWrittenOut >= parts_.session_state.alive_at();
}

bool TorrentRegistry::sync_recent_content() {
    std::map<dev_t, FileSystemSync> file_systems;
    bool all = true;
    for (const auto& [number, torrent] : parts_.torrents) {
        if (!may_have_lost(torrent->record)) continue;
        const FileDescriptor folder = open_directory(torrent->record.folder);
        struct stat info {};
        if (folder.get() < 0 || ::fstat(folder.get(), &info) != 0) {
            all = all && errno == ENOENT;
            continue;
        }
        const FileSystemSync& sync = file_systems.try_emplace(info.st_dev, folder.get()).first->second;
        try {
            if (torrent->destination.has_staging())
                sync.require_stored(torrent->destination.staging().content(""), DamagedFile::kDelete);
            // Delivered files may be in use, or may have been there before the torrent.
            if (torrent->owns_place() && !torrent->is_source() &&
                client::is_there(torrent->destination.path()))
                sync.require_stored(torrent->destination.path(), DamagedFile::kKeep);
        } catch (const LostWriteError& error) {
            log::error("cannot flush content; the next start verifies it",
                       {torrent->log_id(), torrent->log_name(), {"why", error.what()}});
            starter_.forget_pieces(*torrent);
            all = false;
        }
    }
    return all;
}

void TorrentRegistry::load_one(TorrentNumber number, bool power_failed) {
    auto record = parts_.store.load(number);
    if (!record) return;  // set aside, and logged
    // Transfer::resume() checks the staged files.
    const bool lost_power = power_failed && !record->is_staged() && may_have_lost(*record);
    if (lost_power && !record->have.empty()) {
        log::warning("verifying content again after an unclean shutdown of the host",
                     {{"id", std::to_string(number)}, {"torrent", record->name}});
        record->have.clear();
        parts_.store.save_soon(*record);  // the next start in this boot would trust the pieces again
    }
    auto torrent = std::make_unique<Torrent>();
    torrent->record = std::move(*record);
    torrent->lost_power = lost_power && torrent->record.is_owned();
    Torrent& inserted = parts_.torrents.insert(std::move(torrent));
    parts_.engine.add(inserted, parts_.owner);
    // A torrent that fails here stays in the list with its trouble, so that nobody wonders where it went.
    if (inserted.record.removing) return;
    parts_.outcomes.guarded(inserted, [&] {
        parts_.torrents.name_hashes(inserted, {inserted.record.hash});
        std::string manifest_bytes;
        try {
            manifest_bytes = parts_.store.manifest(number).value_or("");
            if (!manifest_bytes.empty()) manifest::parse_manifest(manifest_bytes, inserted.record.name);
        } catch (const Error& failure) {
            parts_.store.set_manifest_aside(number, failure.what());
            // Where there is a magnet link, peers have the metadata.
            if (inserted.record.magnet.empty()) throw;
            manifest_bytes.clear();
        }
        upgrade_legacy_torrent(inserted, manifest_bytes, parts_.store);
        starter_.join_in_turn(inserted, manifest_bytes);
    });
}

void TorrentRegistry::inherit_limits(TorrentSettings& settings) const {
    if (settings.labels.empty()) return;
    const std::string& channel = settings.labels.front();
    const auto removed = removed_releases_.find(channel);
    const TorrentSettings* last = removed == removed_releases_.end() ? nullptr : &removed->second;
    for (const auto& [number, other] : parts_.torrents)
        if (other->record.role != TorrentRole::kDownload &&
            std::ranges::count(other->record.settings.labels, channel) > 0)
            last = &other->record.settings;
    if (last == nullptr) return;
    settings.limited_down = last->limited_down;
    settings.limit_down = last->limit_down;
    settings.limited_up = last->limited_up;
    settings.limit_up = last->limit_up;
    if (settings.priority == TorrentPriority::kNormal) settings.priority = last->priority;
}

AddResult TorrentRegistry::add(const AddRequest& request) {
    auto torrent = std::make_unique<Torrent>();
    TorrentRecord& record = torrent->record;
    std::string name;
    std::vector<std::string> hashes;
    std::uint32_t files = 0;
    const bool source = request.role == TorrentRole::kSource;
    record.folder = request.folder.empty() ? parts_.settings.view().download_folder : request.folder;
    record.role = request.role;
    record.settings.labels = request.labels;
    record.settings.peer_limit = request.peer_limit;
    record.settings.priority = request.priority;
    if (request.role != TorrentRole::kDownload) inherit_limits(record.settings);
    if (source && !request.magnet.empty())
        throw Error(ExitCode::kUsage, "source", "needs a manifest, not a magnet link");
    if (request.magnet.empty()) {
        const manifest::Manifest facts = manifest::parse_manifest(request.manifest, "torrent");
        hashes = {facts.info_hash_v1, facts.info_hash_v2};
        name = facts.name;
        files = count_files(facts);
        if (source) require_servable(request, facts, record.folder);
        if (const std::string remark = manifest::remark_on(facts); !remark.empty())
            log::warning("torrent added with a warning", {{"torrent", name}, {"remark", remark}});
    } else {
        const client::Magnet magnet = client::parse_magnet(request.magnet);
        hashes = {magnet.info_hash_v1, magnet.info_hash_v2};
        name = magnet.name;
        record.magnet = request.magnet;
        for (const Torrent* const copy : parts_.torrents.copies_of(magnet.info_hash())) {
            if (request.role != TorrentRole::kRelease || !copy->has_metadata) continue;
            AddRequest complete = request;
            complete.manifest = parts_.store.manifest(copy->number()).value_or("");
            complete.magnet.clear();
            return add(complete);
        }
    }
    if (source) {
        // Before a torrent with the same hash is removed, which may be that source.
        if (auto earlier = starter_.earlier_release(record); earlier.verified)
            torrent->earlier_source = std::make_shared<const client::EarlierRelease>(std::move(earlier));
    }
    bool duplicate = false;
    for (const std::string& hash : hashes) {
        Torrent* const meant = find_meant_copy(parts_.torrents, hash, record);
        if (meant == nullptr) continue;
        Torrent& other = *meant;
        if (!source) {
            const bool same_file = !request.watched.empty() && other.record.watched == request.watched;
            const bool merges = request.role == TorrentRole::kDownload;
            return {other.number(), true, same_file, merges ? merger_.merge(other, request) : Merged{}};
        }
        std::vector<std::string>& labels = other.record.settings.labels;
        for (const std::string& label : request.labels)
            if (!std::ranges::contains(labels, label)) labels.push_back(label);
        if (already_serves(other, record.folder)) {
            StartRequest(parts_, starter_).start(other);
            return {other.number(), true};
        }
        record.settings = other.record.settings;
        duplicate = true;
        remove(other.number(), false);
    }
    if (!request.reuse.empty() && !client::is_there(request.reuse)) throw file_error(request.reuse, ENOENT);
    if (request.choose && !source) apply_file_choices(request.choose(files), files, record.file_choices);
    // As the protocol names a torrent: v1, or the v2 hash cut to the same length (BEP 52).
    record.hash = (hashes.front().empty() ? hashes.back() : hashes.front()).substr(0, 40);
    if (name.empty()) name = record.hash;
    record.number = parts_.session_state.take_number();
    record.name = name;
    record.started = !request.paused.value_or(!parts_.settings.view().start_added);
    record.added_at = parts_.clock();
    record.reuse = request.reuse;
    if (request.replace || request.keep_old) torrent->destination.allow_replacing();
    record.keep_old = request.keep_old;
    record.watched = request.watched;
    record.first = request.first;
    record.hard_links = request.hard_links;
    record.made_folder = client::first_missing(record.folder).string();
    make_directories(record.folder);
    if (request.magnet.empty()) torrent->destination.choose(source);
    if (request.own_place && record.is_staged() && !record.may_replace()) parts_.places.require_own(*torrent);
    Torrent& added = parts_.torrents.insert(std::move(torrent));
    parts_.engine.add(added, parts_.owner);
    // One that joins at once has files that its record tells of.
    const bool waits = !request.first && request.magnet.empty() && parts_.queue.full(added);
    const bool with_others = waits && added_together_ != nullptr;
    try {
        if (with_others)
            parts_.store.save_soon(added.record, request.manifest);
        else if (request.magnet.empty())
            parts_.store.save(added.record, request.manifest);
        else
            parts_.store.save(added.record);
        parts_.torrents.name_hashes(added, {added.record.hash});
        if (request.first)
            starter_.join(added, request.manifest);
        else
            starter_.join_in_turn(added, request.manifest);
    } catch (const std::exception&) {
        const TorrentNumber number = added.record.number;
        starter_.leave(added);
        if (added.destination.has_staging()) added.destination.staging().remove_if_unused();
        forget(added);
        parts_.store.remove(number);
        throw;
    }
    if (with_others) added_together_->push_back(added.number());
    parts_.session_state.count_files(added.files);
    log::info("torrent added", {added.log_id(), added.log_name(), {"hash", added.record.hash}});
    return {added.record.number, duplicate};
}

std::map<TorrentNumber, std::string> TorrentRegistry::add_together(const std::function<void()>& adds) {
    std::vector<TorrentNumber> added;
    added_together_ = &added;
    adds();
    added_together_ = nullptr;
    std::map<TorrentNumber, std::string> unsaved;
    try {
        parts_.store.write_gathered();
    } catch (const Error& failure) {
        for (const TorrentNumber number : added) {
            unsaved[number] = failure.what();
            parts_.store.remove(number);
            forget(parts_.torrents.at(number));
        }
    }
    return unsaved;
}

void TorrentRegistry::remove(TorrentNumber number, bool delete_content) {
    Torrent& torrent = parts_.torrents.at(number);
    if (const TorrentSettings& settings = torrent.record.settings;
        torrent.record.role != TorrentRole::kDownload && !settings.labels.empty())
        removed_releases_[settings.labels.front()] = settings;
    parts_.staging.remove_spares();
    starter_.jobs().cancel(number);
    const char* const kept = delete_content && torrent.has_metadata ? reason_to_keep(torrent) : nullptr;
    const bool deletes = delete_content && torrent.has_metadata && kept == nullptr;
    // First what a restart would read: a torrent that was removed must not come back, and what is left of its
    // content then must still go.
    if (!deletes || !note_removal(torrent)) parts_.store.remove(number);
    // A follower forgets the release next. A torrent that came back after that would never be removed.
    if (deletes || torrent.record.role == TorrentRole::kRelease) parts_.staging.flush_state();
    if (delete_content) parts_.removals.leave_made_folders(torrent.record.folder, torrent.record.made_folder);
    log::info("torrent removed", {{"id", std::to_string(number)},
                                  {"torrent", torrent.record.name},
                                  {"with content", deletes ? "yes" : "no"}});
    parts_.removals.remember(number, parts_.clock());
    if (deletes)
        begin_deletion(torrent);
    else if (kept != nullptr)
        parts_.removals.report(number,
                               {DeletionView::State::kKept,
                                torrent.destination.content_path().string() + " is kept, because " + kept});
    else if (delete_content)
        parts_.removals.report(number, {DeletionView::State::kKept,
                                        "nothing is deleted, because the torrent's files are not known"});
    const bool delivered = torrent.is<Delivering>();
    starter_.leave(torrent, deletes);
    if (delivered) StagingPool::drop(torrent);  // nothing of it is left there
    forget(torrent);
    parts_.removals.look();
}

const char* TorrentRegistry::reason_to_keep(const Torrent& torrent) const {
    const TorrentRecord& record = torrent.record;
    if (!record.is_staged() && parts_.places.source_at(torrent) != nullptr) return "it is a published source";
    if (record.is_displaced() || (!record.is_staged() && parts_.places.other_owner(torrent) != nullptr))
        return "another torrent uses it";
    if (torrent.watch && torrent.watch->has_other_version()) return "it has changed since it was verified";
    return record.is_unverified() && !(torrent.is<Inspecting>() && torrent.inspection()->is_routine)
               ? "it may differ from the torrent's content"
               : nullptr;
}

void TorrentRegistry::begin_deletion(Torrent& torrent) {
    client::Destination& destination = torrent.destination;
    const auto facts = facts_of(parts_.store, torrent);
    if (facts && torrent.record.role == TorrentRole::kRelease && !destination.find_link(*facts))
        client::allow_removal(*facts, destination.content_path());
    std::optional<std::string> failure;
    if (!torrent.transfer.is_joined())
        failure = facts ? remove_content(torrent, *facts) : "the manifest cannot be read";
    else if (facts)
        client::remove_tree_entries(*facts, destination.content_path());
    // Nobody has opened it yet where the torrent still waits for its turn.
    if (!destination.has_staging() && torrent.record.needs_delivery()) StagingPool::remove_leftovers(torrent);
    // A delivery has moved the content before its record says so.
    parts_.removals.finish(torrent.number(),
                           torrent.is<Delivering>() ? destination.path() : destination.content_path(),
                           destination.exchange_staging(), torrent.transfer.id(), failure);
}

bool TorrentRegistry::note_removal(Torrent& torrent) {
    torrent.record.removing = true;
    try {
        parts_.store.save(torrent.record);
        return true;
    } catch (const Error&) {
        return false;  // a full disk must not keep anybody from making room
    }
}

std::string TorrentRegistry::remove_content(Torrent& torrent, const manifest::Manifest& facts) const {
    std::string failure;
    const auto remove_here = [&] {
        if (const auto link = torrent.destination.find_link(facts))
            failure = link->string() + " is a symbolic link";
        else if (const int reason = client::remove_content(facts, torrent.destination.content_path()))
            failure = std::generic_category().message(reason);
    };
    remove_here();
    if (torrent.record.moving_to.empty()) return failure;
    // Some of it may have got there before the daemon was killed.
    std::swap(torrent.record.folder, torrent.record.moving_to);
    remove_here();
    std::swap(torrent.record.folder, torrent.record.moving_to);
    return failure;
}

void TorrentRegistry::finish_removal(Torrent& torrent) {
    const auto facts = facts_of(parts_.store, torrent);
    const bool deleted =
        facts && parts_.places.other_owner(torrent) == nullptr && remove_content(torrent, *facts).empty();
    try {
        if (torrent.record.needs_delivery()) torrent.destination.staging_layout().remove_leftovers();
        sync_folder(torrent.record.folder);
        parts_.store.remove(torrent.number());
        log::info("torrent removed", {torrent.log_id(), {"with content", deleted ? "yes" : "no"}});
    } catch (const Error& failure) {
        log::error("torrent cannot be removed", {torrent.log_id(), {"why", failure.what()}});
    }
    parts_.removals.leave_made_folders(torrent.record.folder, torrent.record.made_folder);
    forget(torrent);
}

void TorrentRegistry::forget(const Torrent& torrent) {
    parts_.saver.forget(torrent.number());
    parts_.traffic.forget(torrent.number());
    parts_.torrents.erase(torrent);
}

}  // namespace shoal::daemon
