#include "client/daemon/torrents/swarm_engine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <exception>
#include <iterator>
#include <system_error>
#include <utility>
#include <variant>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/legacy_staging.hpp"
#include "client/content/letter_case.hpp"
#include "client/content/link_check.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "client/daemon/torrents/manifest_files.hpp"
#include "client/daemon/torrents/sources.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "client/daemon/torrents/torrent_facts.hpp"
#include "client/source/magnet.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/sync_file_systems.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using client::TorrentActivity;

constexpr std::int64_t kGoalsEvery = 5;     // seconds
constexpr std::size_t kIdleAtOnce = 2000;   // of 20,000 torrents each has its turn within a minute
constexpr std::int64_t kSessionEvery = 60;  // seconds between saves of the totals
// The system writes content out within half a minute or so; and as old may alive_at be.
constexpr std::int64_t kWrittenOut = 120 + kSessionEvery;
constexpr std::size_t kSmallManifest = 1024;  // bytes: reading it takes longer than a copy takes room
constexpr int kJoinsAtOnce = 20;              // the control port waits for as long
constexpr std::int64_t kStateRetry = 5;       // seconds between attempts while the state folder is behind

bool has_every_piece(const client::TorrentSpec& spec) {
    return !spec.have.empty() && std::find(spec.have.begin(), spec.have.end(), false) == spec.have.end();
}

/// Continues a download of the first release, or deletes what is left of it if the content is complete by
/// now.
void upgrade_staging(Torrent& torrent, StateStore& store) {
    TorrentRecord& record = torrent.record;
    const client::LegacyStaging legacy(record.folder, record.hash);
    if (!legacy.exists()) return;
    if (record.staged) {
        legacy.adopt([&] {
            record.have.clear();
            record.swarm_state.clear();
            store.save(record);
            store.flush();
        });
        log::info("unfinished download of an earlier release taken over",
                  {{"id", std::to_string(record.number)}, {"torrent", record.name}});
    } else if (record.done_at != 0 && !record.foreign && client::is_there(torrent.place())) {
        try {
            legacy.discard(record.name);
        } catch (const Error& failure) {
            // No reason to stop serving the complete content.
            log::warning("unfinished download of an earlier release cannot be deleted",
                         {{"id", std::to_string(record.number)}, {"why", failure.what()}});
        }
    }
}

}  // namespace

SwarmEngine::SwarmEngine(client::Swarm& swarm, StateStore& store, EngineOptions options, Clock clock,
                         LocalTime local_time)
    : swarm_(swarm),
      store_(store),
      clock_(std::move(clock)),
      queue_(torrents_),
      session_state_(store, health_, clock_),
      limits_(swarm, std::move(local_time)),
      views_(torrents_, traffic_, store, swarm, clock_),
      saver_(torrents_, store, health_, swarm, guard(), clock_),
      places_(torrents_, store, swarm),
      rounds_(torrents_, traffic_, guard(),
              [this](Torrent& torrent, const std::string& seen) { doubt(torrent, seen); }),
      web_seeds_(torrents_, store, swarm, options.web_seeds, guard(), clock_),
      removals_(store) {
    reconfigure(std::move(options));
}

SwarmEngine::~SwarmEngine() {
    remove_spares();
}

void SwarmEngine::load() {
    store_.remove_orphans();
    // State files are written through, content is not: where both ended with the machine, the state claims
    // more than there may be.
    const bool power_failed = session_state_.power_failed(options_.boot);
    // One at a time: what all of them hold for the swarm is more than what stays.
    for (const TorrentNumber number : store_.torrents()) {
        session_state_.number_is_taken(number);
        load_one(number, power_failed);
    }
    finish_removals();
    session_state_.begin(options_.boot);
    flush_state();
    log::info("torrents loaded", {{"count", std::to_string(torrents_.size())}});
}

bool SwarmEngine::may_have_lost(const TorrentRecord& record) const {
    const bool growing = record.staged || !record.placed.empty() || record.done_at == 0;
    return growing || record.done_at + kWrittenOut >= session_state_.alive_at();
}

void SwarmEngine::end_session() {
    std::vector<fs::path> folders;
    for (const auto& [number, torrent] : torrents_)
        if (may_have_lost(torrent->record)) folders.push_back(torrent->record.folder);
    session_state_.save(sync_file_systems(folders));
}

void SwarmEngine::load_one(TorrentNumber number, bool power_failed) {
    auto record = store_.load(number);
    if (!record) return;  // set aside, and logged
    if (power_failed && !record->have.empty() && may_have_lost(*record)) {
        log::warning("content is read again, because the machine was started without a stop of the daemon",
                     {{"id", std::to_string(number)}, {"torrent", record->name}});
        record->have.clear();
    }
    auto torrent = std::make_unique<Torrent>();
    torrent->record = std::move(*record);
    Torrent& inserted = torrents_.insert(std::move(torrent));
    // A torrent that fails here stays in the list with its trouble, so that nobody wonders where it went.
    if (inserted.record.removing) return;
    guarded(inserted, [&] {
        torrents_.name_hashes(inserted, {inserted.record.hash});
        std::string manifest_bytes;
        try {
            manifest_bytes = store_.manifest(number).value_or("");
            if (!manifest_bytes.empty()) manifest::parse_manifest(manifest_bytes, inserted.record.name);
        } catch (const Error& failure) {
            store_.set_manifest_aside(number, failure.what());
            // Where there is a magnet link, peers have the metadata.
            if (inserted.record.magnet.empty()) throw;
            manifest_bytes.clear();
        }
        if (std::exchange(inserted.record.role_missing, false)) {
            inserted.record.role = infer_role(inserted.record, manifest_bytes);
            store_.save_soon(inserted.record);
        }
        upgrade_staging(inserted, store_);
        join_in_turn(inserted, manifest_bytes);
    });
}

void SwarmEngine::guarded(Torrent& torrent, const std::function<void()>& step) {
    try {
        step();
    } catch (const std::exception& failure) {
        const std::string why = failure.what();
        try {
            local_trouble(torrent, reason_of(failure), why);
        } catch (const std::exception& another) {
            log::error(
                "torrent cannot be stopped",
                {{"id", std::to_string(torrent.record.number)}, {"why", why}, {"and", another.what()}});
        }
    }
}

TorrentGuard SwarmEngine::guard() {
    return [this](Torrent& torrent, const std::function<void()>& step) { guarded(torrent, step); };
}

void SwarmEngine::take_facts(Torrent& torrent, const manifest::Manifest& facts) {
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

bool SwarmEngine::find_content(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) {
    TorrentRecord& record = torrent.record;
    std::error_code error;
    torrents_.place_changed(torrent);
    if (record.staged)
        places_.find_delivered(torrent, facts, spec);
    else
        places_.find_placed(torrent, facts, spec);
    if (places_.pieces_are_behind(torrent, facts, spec.have)) spec.have.clear();
    // Nothing may be downloaded under the final name, also where the content is lost.
    if (!record.staged && !client::is_there(torrent.place())) {
        if (torrent.is_source()) throw file_error(torrent.place().string(), ENOENT);
        record.staged = true;
        record.foreign = false;
        record.placed.clear();
        spec.have.clear();
        record.have.clear();
        store_.save(record);
    }
    const bool begun =
        std::find(spec.have.begin(), spec.have.end(), true) != spec.have.end() || !spec.blocks.empty();
    const bool complete = begun && has_every_piece(spec);
    // What is in its place already is not written to. Files that were chosen later come beside it.
    const std::vector<bool> whole = client::whole_files(facts, spec.have);
    if (begun && !record.staged && !record.foreign && record.placed.empty() && !record.file_choices.empty() &&
        record.done_at != 0)
        note_placed(torrent, facts, whole);
    // What was lost comes again, beside the rest.
    if (!record.placed.empty() && !record.foreign)
        note_placed(torrent, facts, std::vector<bool>(torrent.files, true));
    bool rest_is_whole = !record.placed.empty();
    for (std::size_t file = 0; file < whole.size(); ++file)
        if (torrent.wants(file) && torrent.placed(file) && !whole[file]) rest_is_whole = false;
    const bool more_chosen =
        begun && record.done_at != 0 && rest_is_whole && places_.other_owner(torrent) == nullptr;
    const bool there = fs::exists(torrent.content_path(), error);
    if (!complete && there && !record.staged && !more_chosen && !std::exchange(record.foreign, true))
        saver_.touch(torrent);
    const bool all_chosen = complete || (more_chosen && !torrent.awaits_files());
    if (all_chosen && !record.staged && !record.foreign) {
        const std::uint64_t mark = record.content_mark;
        watch(torrent, facts);
        // Somebody was at it while nobody looked.
        if (mark != 0 && mark != record.content_mark) record.foreign = true;
        // The mark does not cover modes, links and extra files.
        if (record.role == TorrentRole::kRelease && !places_.difference(torrent).empty())
            record.foreign = true;
    }
    // Content without bits to it: it was here before the torrent, or the bits were lost.
    const bool unknown = !begun && there;
    if (unknown && !record.staged && !std::exchange(record.foreign, true)) saver_.touch(torrent);
    spec.check = unknown || record.foreign;
    spec.hold = record.foreign;
    if (spec.check) torrent.activity.state = TorrentActivity::State::kCheckWaiting;
    if (!complete && !spec.hold) {
        if (const auto link = places_.find_link(torrent, facts)) throw client::link_error(*link);
    }
    return there;
}

std::optional<PromisedSpace::Need> SwarmEngine::find_room(Torrent& torrent, const manifest::Manifest& facts,
                                                          bool begun) {
    auto answer = space_.ask(torrent, facts, begun);
    const Error* const shortage = std::get_if<Error>(&answer);
    // What an earlier look found is past, whatever this one finds.
    if (shortage != nullptr || torrent.trouble_reason == TroubleReason::kDiskFull) {
        torrent.trouble = TroubleKind::kNone;
        torrent.trouble_text.clear();
    }
    if (shortage == nullptr) return std::get<PromisedSpace::Need>(std::move(answer));
    if (torrent.swarm_id == 0) torrent.activity.state = TorrentActivity::State::kDownloading;
    local_trouble(torrent, TroubleReason::kDiskFull, shortage->what());
    return std::nullopt;
}

void SwarmEngine::open_content(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) {
    const TorrentRecord& record = torrent.record;
    if (record.staged || torrent.awaits_files())
        open_staging(torrent);
    else if (!record.foreign)
        remove_leftovers(torrent);
    if (!record.staged) spec.paths = places_.hidden_paths(torrent, facts);
    if (torrent.staging && !has_every_piece(spec))
        client::require_letter_case(facts, torrent.staging->content(""));
}

void SwarmEngine::join_in_turn(Torrent& torrent, const std::string& manifest_bytes) {
    TorrentRecord& record = torrent.record;
    if (manifest_bytes.empty() || record.displaced || !queue_.full(torrent))
        return join_swarm(torrent, manifest_bytes);
    const manifest::Manifest facts = manifest::parse_manifest(manifest_bytes, record.name);
    torrents_.name_hashes(torrent, {facts.info_hash_v1, facts.info_hash_v2});
    take_facts(torrent, facts);
    // What lies in its place may be somebody else's.
    if (!record.staged && record.have.empty()) record.foreign = true;
    TorrentActivity& activity = torrent.activity;
    activity.paused = !record.started;
    const bool complete = record.done_at != 0 && torrent.owns_place();
    if (complete) activity.wanted_done = activity.done = torrent.size;
    activity.state = complete         ? TorrentActivity::State::kFinished
                     : record.foreign ? TorrentActivity::State::kCheckWaiting
                                      : TorrentActivity::State::kDownloading;
    torrent.work = Queued{manifest_bytes.size() <= kSmallManifest ? manifest_bytes : std::string()};
    queue_.wait(torrent);
}

bool SwarmEngine::join_next() {
    for (const client::FileJobs::Ended& copy : copies_.take()) copied(copy);
    // Each of those keeps its lock open until then.
    if (delivered_.size() >= options_.fitting) flush_state();
    for (int joins = 0; joins < kJoinsAtOnce; ++joins) {
        Torrent* const torrent = queue_.next();
        if (torrent == nullptr) {
            if (!queue_.has_waiting()) remove_spares();
            return false;
        }
        guarded(*torrent, [&] {
            std::string manifest = std::move(std::get<Queued>(torrent->work).manifest);
            if (manifest.empty()) manifest = store_.manifest(torrent->number()).value_or("");
            join_swarm(*torrent, manifest);
        });
    }
    return true;
}

void SwarmEngine::join_swarm(Torrent& torrent, const std::string& manifest_bytes) {
    TorrentRecord& record = torrent.record;
    if (torrent.is<Queued>()) torrent.work = Settled{};
    if (record.displaced) {
        torrent.activity = {};
        torrent.activity.paused = true;
        if (const auto facts = facts_of(store_, torrent)) {
            torrents_.name_hashes(torrent, {facts->info_hash_v1, facts->info_hash_v2});
            take_facts(torrent, *facts);
        }
        torrent.trouble_text =
            Error(ExitCode::kFailed, torrent.place().string(), "belongs to another torrent now",
                  "remove one of them, or give one another folder")
                .what();
        return;
    }
    torrent.activity = {};
    client::TorrentSpec spec;
    spec.label = record.name;
    spec.paused = !record.started;
    spec.read_only = torrent.is_source();
    const client::Magnet magnet =
        record.magnet.empty() ? client::Magnet{} : client::parse_magnet(record.magnet);
    std::vector<std::string> hosts;
    for (const std::string& peer : magnet.peers) {
        if (const auto literal = Endpoint::parse(peer))
            spec.peers.push_back(*literal);
        else
            hosts.push_back(peer);
    }
    std::optional<PromisedSpace::Need> need;
    if (manifest_bytes.empty()) {
        if (record.magnet.empty())
            throw Error(ExitCode::kFailed, record.name, "its .torrent is missing from the state folder",
                        "add it again");
        spec.magnet = record.magnet;
        torrents_.name_hashes(torrent, {magnet.info_hash_v1, magnet.info_hash_v2});
    } else {
        const manifest::Manifest facts = manifest::parse_manifest(manifest_bytes, record.name);
        torrents_.name_hashes(torrent, {facts.info_hash_v1, facts.info_hash_v2});
        take_facts(torrent, facts);
        if (!record.moving_to.empty()) return finish_move(torrent, facts);
        spec.manifest = client::asked_at_once(facts, manifest_bytes);
        spec.read_manifest = store_.manifest_reader(record.number);
        // Bits of other content say nothing about this one.
        if (record.have.size() == facts.piece_count) spec.have = record.have;
        spec.blocks = torrent.held_blocks;
        spec.swarm_state = record.swarm_state;
        for (const std::int8_t choice : record.file_choices) spec.file_choices.push_back(choice);
        const bool begun = find_content(torrent, facts, spec);
        // A copy may share its blocks with the older version, so what is needed shows only after it.
        const bool copies = record.staged && !record.reuse.empty();
        if (record.staged && record.started && !copies && !has_every_piece(spec)) {
            need = find_room(torrent, facts, begun);
            if (!need) return;
        }
        open_content(torrent, facts, spec);
        if (copies) return begin_copy(torrent, facts, manifest_bytes);
        spec.dormant = may_stay_dormant(torrent, spec);
    }
    spec.seconds_seeding = record.seconds_seeding;
    spec.seconds_active = record.seconds_seeding + record.seconds_downloading;
    spec.folder =
        record.staged && torrent.staging ? torrent.staging->session_folder() : fs::path(record.folder);
    SessionLimits::set(spec, record.settings, session_);
    torrents_.join(torrent, swarm_.add(spec));
    if (record.started) queue_.joined(torrent, ticks_);
    if (need) space_.promise(record.number, std::move(*need));
    torrent.look = torrent.has_metadata && !spec.check ? Look::kJoining : Look::kOver;
    // Assigning nothing would keep the memory of each.
    std::vector<bool>().swap(record.have);
    std::string().swap(record.swarm_state);
    lookup_.start(record.number, std::move(hosts));
    torrent.activity_at = clock_();
    torrent.fed_at = ticks_;
    if (record.started) torrent.started_at = clock_();
    torrent.activity.paused = !record.started;
    if (!record.trackers.empty()) swarm_.set_trackers(torrent.swarm_id, record.trackers);
    if (record.started && !spec.dormant) web_seeds_.begin(torrent);
}

bool SwarmEngine::may_stay_dormant(const Torrent& torrent, const client::TorrentSpec& spec) {
    const TorrentRecord& record = torrent.record;
    return has_every_piece(spec) && record.done_at != 0 && !record.hook_owed && torrent.owns_place() &&
           !spec.check && spec.paths.empty() && record.trackers.empty();
}

void SwarmEngine::leave_swarm(Torrent& torrent, bool delete_content) {
    if (torrent.swarm_id == 0) return;
    queue_.over(torrent);
    space_.release(torrent.number());
    torrent.watch.reset();
    torrent.held_blocks.clear();
    swarm_.remove(torrent.swarm_id, delete_content);
    torrents_.leave(torrent);
    torrent.end_run(clock_());
    torrent.work = Settled{};
    torrent.question = {};
    torrent.flushes = 0;
    torrent.web_seeds.reset();
}

void SwarmEngine::write_state() {
    try {
        store_.write_gathered();
    } catch (const Error& failure) {
        health_.session_failed(failure.what());
    }
}

void SwarmEngine::flush_state() {
    try {
        store_.flush();
    } catch (const Error& failure) {
        return health_.session_failed(failure.what());
    }
    // Now the state says where their content is.
    if (queue_.has_waiting() && spares_.size() < JoinQueue::kUnderWay) {
        spares_.insert(spares_.end(), std::make_move_iterator(delivered_.begin()),
                       std::make_move_iterator(delivered_.end()));
    } else {
        for (const std::unique_ptr<client::StagingFolder>& staging : delivered_) remove_staging(*staging);
    }
    delivered_.clear();
}

void SwarmEngine::remove_spares() {
    for (const std::unique_ptr<client::StagingFolder>& staging : spares_) remove_staging(*staging);
    spares_.clear();
}

bool SwarmEngine::flush_delivered() {
    if (delivered_.empty()) return false;
    flush_state();
    if (ticks_ >= next_activity_) swarm_.request_activity();  // before the next tick
    return true;
}

void SwarmEngine::forget(const Torrent& torrent) {
    const TorrentNumber number = torrent.number();
    saver_.forget(number);
    health_.forget(number);
    traffic_.forget(number);
    wanting_peers_.erase(number);
    torrents_.erase(torrent);
}

void SwarmEngine::tick() {
    ++ticks_;
    if (ticks_ >= next_activity_) swarm_.request_activity();
    limits_.apply(session_, options_.rate_rules);
    traffic_.sample();
    queue_.tick(ticks_);
    join_next();
    for (const TorrentNumber number : queue_.under_way()) {
        Torrent* const torrent = torrents_.find(number);
        if (torrent != nullptr) guarded(*torrent, [&] { ask_for_peers(*torrent); });
    }
    if (ticks_ % kGoalsEvery == 0) look_after_some();
    if (ticks_ % options_.save_every == 0) saver_.save_all();
    // What did not fit into the last round.
    saver_.save_some();
    write_state();
    const bool retry = ticks_ % kStateRetry == 0;
    if (ticks_ % kSessionEvery == 0 || (retry && health_.session_behind())) save_session();
    if (retry && health_.torrents_behind()) saver_.save_all();
    for (const auto& [number, peers] : lookup_.take()) {
        Torrent* const torrent = torrents_.find(number);
        if (torrent == nullptr || torrent->swarm_id == 0) continue;
        guarded(*torrent, [&, &peers = peers] { swarm_.dial(torrent->swarm_id, peers); });
    }
    web_seeds_.tick();
    rounds_.tick();
    removals_.tick(clock_());
}

void SwarmEngine::look_after_some() {
    std::vector<TorrentNumber> numbers = traffic_.busy();
    numbers.insert(numbers.end(), wanting_peers_.begin(), wanting_peers_.end());
    for (std::size_t left = std::min(torrents_.size(), kIdleAtOnce); left > 0; --left) {
        looked_after_ = torrents_.next_after(looked_after_).number();
        numbers.push_back(looked_after_);
    }
    std::sort(numbers.begin(), numbers.end());
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    for (const TorrentNumber number : numbers) {
        Torrent& one = torrents_.at(number);
        guarded(one, [&] {
            check_goal(one);
            ask_for_peers(one);
            const bool settled = one.complete() && one.owns_place() && one.trouble != TroubleKind::kLocal;
            // Chosen, and there was nothing to download: no event tells of that.
            if (settled && one.staging && one.is<Settled>() && one.awaits_files()) flush(one);
        });
    }
}

void SwarmEngine::ask_for_peers(Torrent& torrent) {
    if (torrent.wants_peers()) {
        wanting_peers_.insert(torrent.number());
    } else {
        wanting_peers_.erase(torrent.number());
        torrent.fed_at = ticks_;
    }
    // Ticks and not the clock, which may be set.
    const std::chrono::seconds without_progress(ticks_ - torrent.fed_at);
    const bool unanswered = torrent.trouble == TroubleKind::kTracker;
    if (torrent.reannounce.should_announce(without_progress, unanswered)) swarm_.reannounce(torrent.swarm_id);
}

}  // namespace shoal::daemon
