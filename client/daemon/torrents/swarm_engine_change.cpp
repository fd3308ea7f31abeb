#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/content/finish_tree.hpp"
#include "client/content/link_check.hpp"
#include "client/content/overlap.hpp"
#include "client/content/remove_content.hpp"
#include "client/daemon/torrents/manifest_files.hpp"
#include "client/daemon/torrents/sources.hpp"
#include "client/daemon/torrents/swarm_engine.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "client/daemon/torrents/torrent_facts.hpp"
#include "client/source/magnet.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

/// @return whether there was something to choose
bool choose_files(std::vector<std::int8_t>& choices, std::uint32_t files, const TorrentChange& change) {
    if (change.wanted.empty() && change.priorities.empty()) return false;
    choices.resize(files, 0);
    for (const auto& [file, wanted] : change.wanted) {
        if (!wanted) choices.at(file) = kUnwanted;
        if (wanted && choices.at(file) == kUnwanted) choices.at(file) = 0;
    }
    for (const auto& [file, priority] : change.priorities)
        if (choices.at(file) != kUnwanted) choices.at(file) = static_cast<std::int8_t>(priority);
    return true;
}

}  // namespace

AddResult SwarmEngine::add(const AddRequest& request) {
    auto torrent = std::make_unique<Torrent>();
    TorrentRecord& record = torrent->record;
    std::string name;
    std::vector<std::string> hashes;
    std::uint32_t files = 0;
    const bool source = request.role == TorrentRole::kSource;
    record.folder = request.folder.empty() ? session_.download_folder : request.folder;
    record.settings.labels = request.labels;
    record.settings.peer_limit = request.peer_limit;
    record.settings.priority = request.priority;
    if (source && !request.magnet.empty())
        throw Error(ExitCode::kUsage, "source", "needs a manifest, not a magnet link");
    if (request.magnet.empty()) {
        const manifest::Manifest facts = manifest::parse_manifest(request.manifest, "torrent");
        hashes = {facts.info_hash_v1, facts.info_hash_v2};
        name = facts.name;
        files = count_files(facts);
        if (source) require_servable(request, facts, record.folder);
        if (const std::string remark = manifest::remark_on(facts); !remark.empty())
            log::warning("torrent added with a remark", {{"torrent", name}, {"remark", remark}});
    } else {
        const client::Magnet magnet = client::parse_magnet(request.magnet);
        hashes = {magnet.info_hash_v1, magnet.info_hash_v2};
        name = magnet.name;
        record.magnet = request.magnet;
    }
    bool duplicate = false;
    for (const std::string& hash : hashes) {
        const auto known = find(hash);
        if (!known) continue;
        Torrent& other = torrents_.at(*known);
        if (!source)
            return {*known, true, !request.watched.empty() && other.record.watched == request.watched};
        std::vector<std::string>& labels = other.record.settings.labels;
        for (const std::string& label : request.labels)
            if (std::find(labels.begin(), labels.end(), label) == labels.end()) labels.push_back(label);
        if (already_serves(other, record.folder)) {
            start(*known);
            return {*known, true};
        }
        record.settings = other.record.settings;
        duplicate = true;
        remove(*known, false);
    }
    if (!request.reuse.empty() && !client::is_there(request.reuse)) throw file_error(request.reuse, ENOENT);
    if (request.choose && !source) choose_files(record.file_choices, files, request.choose(files));
    // As the protocol names a torrent: v1, or the v2 hash cut to the same length (BEP 52).
    record.hash = (hashes.front().empty() ? hashes.back() : hashes.front()).substr(0, 40);
    if (name.empty()) name = record.hash;
    record.number = session_state_.take_number();
    record.name = name;
    record.role = request.role;
    record.started = !request.paused.value_or(!session_.start_added);
    record.added_at = clock_();
    record.reuse = request.reuse;
    record.replaces = request.replace || request.keep_old;
    record.keep_old = request.keep_old;
    record.watched = request.watched;
    record.first = request.first;
    std::error_code error;
    record.made_folder = client::first_missing(record.folder).string();
    fs::create_directories(record.folder, error);
    if (error) throw file_error(record.folder, error.value());
    if (request.magnet.empty()) choose_place(*torrent, name);
    if (request.own_place && record.staged && !record.replaces) places_.require_own(*torrent);
    Torrent& added = torrents_.insert(std::move(torrent));
    // One that joins at once has files that its record tells of.
    const bool waits = !request.first && request.magnet.empty() && queue_.full(added);
    const bool with_others = waits && added_together_ != nullptr;
    try {
        if (with_others)
            store_.save_soon(added.record, request.manifest);
        else if (request.magnet.empty())
            store_.save(added.record, request.manifest);
        else
            store_.save(added.record);
        torrents_.name_hashes(added, {added.record.hash});
        if (request.first)
            join_swarm(added, request.manifest);
        else
            join_in_turn(added, request.manifest);
    } catch (const std::exception&) {
        const TorrentNumber number = added.record.number;
        leave_swarm(added);
        if (added.staging) added.staging->remove_if_unused();
        forget(added);
        store_.remove(number);
        throw;
    }
    if (with_others) added_together_->push_back(added.number());
    session_state_.count_files(added.files);
    log::info("torrent added", {{"id", std::to_string(added.record.number)},
                                {"torrent", added.record.name},
                                {"hash", added.record.hash}});
    return {added.record.number, duplicate};
}

std::map<TorrentNumber, std::string> SwarmEngine::add_together(const std::function<void()>& adds) {
    std::vector<TorrentNumber> added;
    added_together_ = &added;
    adds();
    added_together_ = nullptr;
    std::map<TorrentNumber, std::string> unsaved;
    try {
        store_.write_gathered();
    } catch (const Error& failure) {
        for (const TorrentNumber number : added) {
            unsaved[number] = failure.what();
            store_.remove(number);
            forget(torrents_.at(number));
        }
    }
    return unsaved;
}

void SwarmEngine::start(TorrentNumber number) {
    Torrent& torrent = torrents_.at(number);
    if (torrent.record.displaced) {
        if (const Torrent* const owner = places_.other_owner(torrent))
            throw places_.not_its_own(torrent, *owner);
        // Nobody has it any more. What lies there now is looked at before anything is written.
        torrent.record.displaced = false;
        torrent.record.have = {};
        torrent.record.placed.clear();
        choose_place(torrent, torrent.record.name);
        torrent.record.foreign = !torrent.record.staged;
    }
    // Starting a source never replaces it. One that has changed is verified again, in case it was restored.
    if (torrent.is_source() && torrent.record.foreign && !torrent.checking()) leave_swarm(torrent);
    const auto is_out = [&] {
        return torrent.swarm_id == 0 && !torrent.preparing() && !torrent.is<Queued>();
    };
    if (is_out()) {
        // What it was to start from may be gone.
        if (!client::is_there(torrent.record.reuse)) torrent.record.reuse.clear();
        const std::string manifest = store_.manifest(number).value_or("");
        // Thousands may have found no room, and are started by one request.
        if (torrent.record.staged)
            join_in_turn(torrent, manifest);
        else
            join_swarm(torrent, manifest);
        if (is_out()) return;  // there is still no room
    }
    // Said again by the user, what lies in its place may be replaced, but never through a link, and not while
    // the check runs that tells whether there is something to say.
    // It is being copied, or its turn has not come: what is to come is saved with it.
    if (torrent.swarm_id == 0) {
        torrent.trouble = TroubleKind::kNone;
        torrent.trouble_text.clear();
        torrent.record.started = true;
        torrent.activity.paused = false;
        return saver_.touch_soon(torrent);
    }
    const bool in_doubt = !torrent.complete() && torrent.has_metadata && !torrent.is_source();
    const auto link = in_doubt ? places_.find_link(torrent) : std::nullopt;
    if (link && !(torrent.checking() && torrent.record.foreign)) throw client::link_error(*link);
    const bool updates = !link && !torrent.checking() && torrent.record.foreign && !torrent.is_source();
    if (updates) places_.require_replaceable(torrent);
    const bool was_failed = torrent.trouble == TroubleKind::kLocal;
    torrent.trouble = TroubleKind::kNone;
    torrent.trouble_text.clear();
    if (updates) {
        torrent.record.started = true;
        torrent.started_at = clock_();
        return begin_update(torrent);
    }
    // Something has the name of what is complete, and it was said so.
    const bool undelivered = torrent.has_metadata && (torrent.record.staged || torrent.awaits_files()) &&
                             places_.has_all_wanted(torrent);
    if (was_failed && undelivered) torrent.record.replaces = true;
    if (!torrent.record.started || was_failed || torrent.activity.paused) torrent.started_at = clock_();
    torrent.record.started = true;
    torrent.record.goal_met = false;
    const bool grows = in_doubt && torrent.record.staged && !undelivered;
    if (const auto facts = grows && !space_.has(number) ? facts_of(store_, torrent) : std::nullopt) {
        auto need = find_room(torrent, *facts, true);
        if (!need) return saver_.touch_soon(torrent);
        space_.promise(number, std::move(*need));
    }
    torrent.activity.paused = false;
    swarm_.retry(torrent.swarm_id);
    web_seeds_.begin(torrent);
    if (torrent.record.foreign) swarm_.hold(torrent.swarm_id);
    if (undelivered && !torrent.record.foreign) flush(torrent);
    saver_.touch_soon(torrent);
}

void SwarmEngine::stop(TorrentNumber number) {
    Torrent& torrent = torrents_.at(number);
    torrent.record.started = false;
    torrent.activity.paused = true;
    torrent.activity.rate_down = torrent.activity.rate_up = 0;
    traffic_.update(torrent);
    space_.release(number);
    if (torrent.swarm_id != 0) swarm_.pause(torrent.swarm_id);
    saver_.touch_soon(torrent);
}

void SwarmEngine::verify(TorrentNumber number) {
    Torrent& torrent = torrents_.at(number);
    if (!torrent.has_metadata) throw Error(ExitCode::kUsage, torrent.record.name, "has no metadata yet");
    if (torrent.preparing()) return;  // all of it is looked at after that
    const Torrent* const owner = torrent.record.staged ? nullptr : places_.other_owner(torrent);
    if (torrent.record.displaced && owner != nullptr) throw places_.not_its_own(torrent, *owner);
    if (torrent.record.displaced) return start(number);  // which looks at all of it first
    if (torrent.swarm_id == 0) join_swarm(torrent, store_.manifest(number).value_or(""));
    if (torrent.swarm_id == 0) return;
    if (!torrent.record.foreign && (!torrent.record.staged || places_.find_link(torrent))) {
        // What turns out to be other content is somebody's: it is said, and not written over.
        torrent.record.foreign = true;
        torrent.question = AskedByUser{};
        swarm_.hold(torrent.swarm_id);
    }
    if (torrent.joining())
        torrent.look = Look::kJoiningToVerify;
    else
        recheck(torrent);
    // From now on: what is saved before the swarm says so must not be the bits of a check that has not begun.
    // A stopped torrent waits with it until it is started.
    if (torrent.record.started) torrent.activity.state = client::TorrentActivity::State::kCheckWaiting;
    saver_.touch_soon(torrent);
}

void SwarmEngine::reannounce(TorrentNumber number) {
    Torrent& torrent = torrents_.at(number);
    if (torrent.swarm_id != 0) swarm_.reannounce(torrent.swarm_id);
}

void SwarmEngine::remove(TorrentNumber number, bool delete_content) {
    Torrent& torrent = torrents_.at(number);
    remove_spares();
    copies_.cancel(number);
    // What was there before the torrent is not its content, and what another has too stays for that one.
    const bool shared = !torrent.record.staged &&
                        (places_.other_owner(torrent) != nullptr || places_.source_at(torrent) != nullptr);
    const bool own = !torrent.record.foreign || std::holds_alternative<AskedByUser>(torrent.question);
    const bool deletes =
        delete_content && torrent.has_metadata && own && !shared && !torrent.record.displaced;
    // First what a restart would read: a torrent that was removed must not come back, and what is left of its
    // content then must still go.
    if (!deletes || !note_removal(torrent)) store_.remove(number);
    if (deletes) flush_state();
    if (delete_content) removals_.leave_made_folders(torrent.record.folder, torrent.record.made_folder);
    log::info("torrent removed", {{"id", std::to_string(number)},
                                  {"torrent", torrent.record.name},
                                  {"with content", delete_content ? "yes" : "no"}});
    removals_.remember(number, clock_());
    if (deletes) {
        if (const auto facts = facts_of(store_, torrent))
            torrent.swarm_id == 0 ? remove_content(torrent, *facts)
                                  : client::remove_tree_entries(*facts, torrent.content_path());
        // Nobody has opened it yet where the torrent still waits for its turn.
        if (!torrent.staging && (torrent.record.staged || torrent.awaits_files())) remove_leftovers(torrent);
        removals_.finish(number, torrent.content_path(), std::move(torrent.staging));
    }
    const bool delivered = torrent.is<Delivering>();
    leave_swarm(torrent, deletes);
    if (delivered) drop_staging(torrent);  // nothing of it is left there
    forget(torrent);
    removals_.look();
}

bool SwarmEngine::note_removal(Torrent& torrent) {
    torrent.record.removing = true;
    try {
        store_.save(torrent.record);
        return true;
    } catch (const Error&) {
        return false;  // a full disk must not keep anybody from making room
    }
}

void SwarmEngine::change(TorrentNumber number, const TorrentChange& change) {
    Torrent& torrent = torrents_.at(number);
    TorrentSettings& settings = torrent.record.settings;
    if (change.honors_session_limits == false)
        throw Error(ExitCode::kUsage, "honorsSessionLimits", "every torrent honours the session's limits",
                    "");
    if (torrent.is_source() && !change.wanted.empty()) throw source_is_read_only(torrent);
    const auto set = [](auto& target, const auto& value) {
        if (value) target = *value;
    };
    set(settings.limited_down, change.limited_down);
    set(settings.limited_up, change.limited_up);
    set(settings.limit_down, change.limit_down);
    set(settings.limit_up, change.limit_up);
    set(settings.peer_limit, change.peer_limit);
    set(settings.ratio_source, change.ratio_source);
    set(settings.ratio_limit, change.ratio_limit);
    set(settings.idle_source, change.idle_source);
    set(settings.idle_minutes, change.idle_minutes);
    set(settings.labels, change.labels);
    set(settings.priority, change.priority);
    if (change.priority && torrent.is<Queued>()) queue_.wait(torrent);
    if (choose_files(torrent.record.file_choices, torrent.files, change)) choices_changed(torrent);
    if (change.trackers) {
        torrent.record.trackers = *change.trackers;
        if (torrent.swarm_id != 0) swarm_.set_trackers(torrent.swarm_id, torrent.record.trackers);
    }
    torrent.edited_at = clock_();
    limits_.apply_to(torrent, session_);
    saver_.touch_soon(torrent);
}

void SwarmEngine::relocate(TorrentNumber number, const std::string& folder, bool move) {
    Torrent& torrent = torrents_.at(number);
    if (torrent.preparing() || torrent.is<Delivering>() || torrent.is<Relocating>())
        throw Error(ExitCode::kUsage, torrent.record.name, "is being moved", "try again when that is done");
    if (const Torrent* const source = move && !torrent.record.staged ? places_.source_at(torrent) : nullptr)
        throw source_is_read_only(*source);
    const bool found_no_room = torrent.swarm_id == 0 && torrent.trouble == TroubleKind::kLocal &&
                               torrent.trouble_reason == TroubleReason::kDiskFull && !torrent.is<Queued>();
    if (found_no_room && torrent.record.staged && move) {
        // The swarm moves what there is. A stopped torrent needs no room to join it.
        torrent.record.started = false;
        join_swarm(torrent, store_.manifest(number).value_or(""));
    }
    if (!torrent.has_metadata || (torrent.swarm_id == 0 && !torrent.record.displaced && !torrent.is_source()))
        throw Error(ExitCode::kUsage, torrent.record.name, "has no content yet");
    if (torrent.record.displaced && move)
        throw Error(ExitCode::kUsage, torrent.place().string(), "is not its content any more",
                    "move the torrent without its content");
    if (const fs::path place = fs::path(folder) / torrent.record.name;
        torrent.is_source() && !client::is_there(place))
        throw file_error(place.string(), ENOENT);
    std::error_code error;
    const std::string made = client::first_missing(folder).string();
    fs::create_directories(folder, error);
    if (error) throw file_error(folder, error.value());
    if (torrent.record.staged && !move)
        throw Error(ExitCode::kUsage, torrent.record.name, "is still being downloaded",
                    "wait until it is done");
    torrent.edited_at = clock_();
    remove_spares();
    if (!move) {
        leave_swarm(torrent);
        if (std::exchange(torrent.record.displaced, false) || torrent.is_source()) {
            torrent.trouble = TroubleKind::kNone;
            torrent.trouble_text.clear();
        }
        torrent.record.folder = folder;
        torrents_.place_changed(torrent);
        torrent.record.made_folder = made;
        torrent.record.placed.clear();
        torrent.staging.reset();
        choose_place(torrent, torrent.record.name);
        // At once, and without the bits: nobody knows yet what is there.
        const client::ResumeDataReady nothing;
        saver_.write(torrent, nothing);
        return join_swarm(torrent, store_.manifest(number).value_or(""));
    }
    if (fs::path place = fs::path(folder) / torrent.record.name; fs::exists(fs::symlink_status(place, error)))
        throw Error(ExitCode::kUsage, place.string(), "is there already", "move it away");
    Relocating relocating{made, nullptr};
    if (torrent.staging) {
        relocating.staging = std::make_unique<client::StagingFolder>(folder, torrent.record.hash);
        relocating.staging->open();
    }
    const fs::path target = torrent.record.staged ? relocating.staging->session_folder() : fs::path(folder);
    torrent.watch.reset();
    // Before it begins: a daemon that is killed on the way looks in both folders.
    torrent.record.moving_to = folder;
    saver_.write(torrent);
    flush_state();
    torrent.work = std::move(relocating);
    swarm_.move(torrent.swarm_id, target);
}

void SwarmEngine::rename(TorrentNumber number, const std::string&, const std::string&) {
    throw Error(ExitCode::kUsage, torrents_.at(number).record.name, "paths cannot be renamed here",
                "the content keeps the names of its torrent");
}

}  // namespace shoal::daemon
