#include "client/daemon/torrents/swarm_engine.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>
#include <variant>

#include "client/content/existing_content.hpp"
#include "client/daemon/torrents/start_request.hpp"

namespace shoal::daemon {
namespace {

using State = Torrent::State;

constexpr std::int64_t kReadRetry = 20;  // seconds
constexpr std::int64_t kStateRetry = 5;  // seconds between attempts while the state folder is behind

}  // namespace

SwarmEngine::SwarmEngine(client::Swarm& swarm, StateStore& store, EngineOptions options, Clock clock,
                         LocalTime local_time)
    : parts_{swarm, store, std::move(clock), std::move(local_time), {options.web_seeds}, *this} {
    reconfigure(std::move(options));
}

void SwarmEngine::load() {
    registry_.load();
    parts_.session_state.begin(parts_.settings.options().boot);
    flush_state();
    log::info("torrents loaded", {{"count", std::to_string(parts_.torrents.size())}});
}

void SwarmEngine::reconfigure(EngineOptions options) {
    parts_.queue.limit(options.fitting);
    parts_.settings.reconfigure(std::move(options));
}

void SwarmEngine::tick() {
    ++ticks_;
    if (ticks_ >= next_activity_) parts_.swarm.request_activity();
    parts_.settings.apply_limits();
    parts_.traffic.sample();
    parts_.queue.tick(ticks_);
    join_next();
    upkeep_.tick();
    if (ticks_ % parts_.settings.options().save_every == 0) parts_.saver.save_all();
    parts_.places.accept_own_links();
    // What did not fit into the last round.
    parts_.saver.save_some();
    // A killed process loses at most a second of state.
    parts_.saver.write_gathered();
    const bool retry = ticks_ % kStateRetry == 0;
    if (ticks_ % SessionState::kSaveEvery == 0 || (retry && parts_.health.session_behind()))
        parts_.session_state.save();
    if (retry && parts_.health.torrents_behind()) parts_.saver.save_all();
    parts_.suppliers.dial_resolved_peers();
    parts_.suppliers.poll_web_seeds();
    poll_files();
    parts_.removals.tick(parts_.clock());
    if (ticks_ % kReadRetry == 0) resume_readable();
}

void SwarmEngine::poll_files() {
    constexpr std::size_t kFiles = 256;        // a stat takes a microsecond, and on a network much longer
    constexpr std::size_t kIdleTorrents = 32;  // of 20,000, each has its turn in about ten minutes
    std::size_t left = kFiles;
    for (const TorrentNumber number : parts_.traffic.busy())
        left -= client::Engine::check_files(parts_.torrents.at(number), left);
    parts_.engine.poll_files(left, kIdleTorrents);
}

bool SwarmEngine::is_in_use(const client::Torrent& torrent) const {
    // A release is in use whether or not it is served.
    return own(torrent).owns_place() &&
           (!own(torrent).activity.paused || own(torrent).record.role == TorrentRole::kRelease);
}

void SwarmEngine::inspected(client::Torrent& torrent, Inspecting ended) {
    verifier_.inspected(own(torrent), ended);
    check_now(own(torrent));  // for a write during the inspection
}

std::shared_ptr<const manifest::Manifest> SwarmEngine::manifest_of(const client::Torrent& torrent) const {
    auto parsed = facts_of(parts_.store, own(torrent));
    return parsed ? std::make_shared<const manifest::Manifest>(std::move(*parsed)) : nullptr;
}

void SwarmEngine::resume_readable() {
    for (const auto& entry : parts_.torrents) {
        Torrent& torrent = *entry.second;
        const bool is_served =
            torrent.is_source() || (torrent.record.role == TorrentRole::kRelease && torrent.owns_place());
        if (torrent.trouble != TroubleKind::kLocal) continue;
        if (is_served && torrent.record.started && torrent.trouble_reason == TroubleReason::kFileSystem)
            parts_.outcomes.guarded(torrent, [&] { start(torrent.number()); });
        else if (torrent.trouble_reason == TroubleReason::kMissing && !torrent.transfer.is_joined() &&
                 torrent.is<Settled>() && !torrent.record.is_staged() &&
                 client::is_there(torrent.destination.path()))
            parts_.outcomes.guarded(torrent, [&] {
                torrent.clear_error();
                starter_.join(torrent);
            });
    }
}

void SwarmEngine::take_flushes() {
    for (const client::FileJobs::Ended& flush : parts_.flushes.take()) {
        Torrent* const torrent = parts_.torrents.find(flush.id);
        if (torrent == nullptr || !torrent->is<Flushing>()) continue;
        parts_.outcomes.guarded(*torrent, [&] {
            if (!flush.failure) return torrent->request_flush();
            starter_.forget_pieces(*torrent);
            parts_.traffic.update(*torrent);
            std::rethrow_exception(flush.failure);
        });
    }
}

bool SwarmEngine::join_next() {
    if (deadline() && std::chrono::steady_clock::now() >= *deadline()) parts_.suppliers.poll_web_seeds();
    for (const client::FileJobs::Ended& job : starter_.jobs().take()) {
        Torrent* const torrent = parts_.torrents.find(job.id);
        if (torrent == nullptr) continue;
        parts_.outcomes.guarded(*torrent, [&] {
            if (torrent->is<FinishingMove>()) return mover_.resumed_move_ended(*torrent, job.failure);
            if (torrent->is<Copying>()) return starter_.copied(*torrent, job.failure);
            if (!torrent->is<Flushing>()) return;
            if (job.failure) std::rethrow_exception(job.failure);
            torrent->request_flush();
        });
    }
    take_flushes();
    parts_.engine.poll_checks();
    starter_.copies().poll_standby();
    return starter_.join_waiting();
}

void SwarmEngine::pause_downloads() {
    for (const auto& entry : parts_.torrents) {
        Torrent& torrent = *entry.second;
        if (!torrent.has_metadata || !torrent.wants_peers()) continue;
        parts_.outcomes.guarded(torrent, [&] {
            parts_.swarm.pause(torrent.transfer.id());
            torrent.activity.paused = true;
            torrent.transfer.flush();
            parts_.saver.touch(torrent);
        });
    }
}

bool SwarmEngine::flushed() const {
    return std::none_of(parts_.torrents.begin(), parts_.torrents.end(), [](const auto& entry) {
        return entry.second->activity.paused && entry.second->transfer.awaits_flush();
    });
}

bool SwarmEngine::flush_delivered() {
    if (parts_.staging.retired() == 0) return false;
    parts_.staging.flush_state();
    if (ticks_ >= next_activity_) parts_.swarm.request_activity();  // before the next tick
    return true;
}

void SwarmEngine::hook_ended(TorrentNumber number) {
    Torrent* const torrent = parts_.torrents.find(number);
    if (torrent == nullptr || !std::exchange(torrent->record.hook_owed, false)) return;
    // At once: what is saved as owed runs again.
    parts_.saver.write(*torrent);
}

void SwarmEngine::handle(const client::Event& event) {
    parts_.engine.handle(event);
    std::visit([this](const auto& one) { this->on(one); }, event);
}

void SwarmEngine::on_event(client::Torrent& torrent, const client::Event& event) {
    std::visit([&](const auto& one) { this->on(own(torrent), one); }, event);
}

void SwarmEngine::on(const client::Listening& listening) {
    log::info("listening for peers", {{"address", listening.endpoint.to_string()}});
    if (!peer_port_) peer_port_ = listening.endpoint.port;
}

void SwarmEngine::on(const client::ListenFailed& failed) {
    log::error("cannot listen for peers", {{"address", failed.address}, {"why", failed.why}});
}

void SwarmEngine::on(const client::ActivityChanged& changed) {
    // The rates of a torrent fade out over 40 s. Where thousands of small ones do, their news would take more
    // time than they did.
    constexpr std::size_t kNewsATick = 1000;
    constexpr std::size_t kLongestPause = 4;
    next_activity_ =
        ticks_ + static_cast<std::int64_t>(std::min(changed.torrents.size() / kNewsATick, kLongestPause));
    for (const client::TorrentActivity& activity : changed.torrents) {
        client::Torrent* const torrent = parts_.engine.find(activity.torrent);
        if (torrent != nullptr) guarded(*torrent, [&] { update(own(*torrent), activity); });
    }
}

void SwarmEngine::update(Torrent& torrent, const client::TorrentActivity& activity) {
    // libtorrent restarts its totals when a torrent is resumed or checked.
    if (activity.downloaded < torrent.activity.downloaded || activity.uploaded < torrent.activity.uploaded)
        torrent.keep_totals();
    const bool moved_bytes =
        activity.downloaded != torrent.activity.downloaded || activity.uploaded != torrent.activity.uploaded;
    // What it has when it joins is what was saved of it, or is read again.
    const bool as_saved = torrent.joining && !torrent.transfer.has_reused();
    if (moved_bytes || (activity.done != torrent.activity.done && !as_saved)) parts_.saver.touch(torrent);
    if (activity.downloaded != torrent.activity.downloaded || activity.done > torrent.activity.done ||
        activity.state != torrent.activity.state)
        torrent.fed_at = ticks_;
    if (moved_bytes) {
        torrent.record.active_at = parts_.clock();
        const auto down = activity.downloaded - std::min(activity.downloaded, torrent.activity.downloaded);
        const auto up = activity.uploaded - std::min(activity.uploaded, torrent.activity.uploaded);
        parts_.session_state.count_transfer(down, up);
        parts_.traffic.count(down, up);
    }
    const bool was_complete = torrent.complete();
    torrent.activity = activity;
    if (torrent.space && activity.state == State::kDownloading)
        torrent.space->shrink(activity.wanted - std::min(activity.wanted, activity.wanted_done));
    // More files were chosen.
    if (was_complete && activity.state == State::kDownloading && torrent.record.started)
        parts_.suppliers.start_web_seeds(torrent);
    torrent.activity_at = parts_.clock();
    parts_.traffic.update(torrent);
    if (!torrent.watch) {
        const bool was_read = torrent.first_stamps != nullptr;
        parts_.places.watch(torrent);
        if (was_read) check_now(torrent);
    }
    if (activity.state != State::kCheckWaiting) torrent.joining = false;
}

void SwarmEngine::on(Torrent& torrent, const client::BecameDormant&) {
    parts_.queue.over(torrent);
    torrent.end_run(parts_.clock());
    torrent.tracker_times.clear();
    torrent.show_idle(torrent.size, parts_.clock());
    parts_.traffic.update(torrent);
    torrent.joining = false;
}

void SwarmEngine::on(Torrent& torrent, const client::MetadataRejected&) {
    log::warning("a peer's metadata does not match the magnet link", {torrent.log_id(), torrent.log_name()});
}

void SwarmEngine::on(Torrent& torrent, const client::PieceLayersReceived& received) {
    const auto bytes = parts_.store.manifest(torrent.record.number);
    if (!bytes) return;
    parts_.store.save_manifest(torrent.record.number,
                               manifest::add_piece_layers(*bytes, received.layers, torrent.record.name));
}

bool SwarmEngine::finished(client::Torrent& complete) {
    Torrent& torrent = own(complete);
    parts_.queue.over(torrent);
    torrent.space.reset();
    if (torrent.is_source()) parts_.swarm.request_activity();  // its publisher would wait for the next tick
    const bool untold = torrent.record.hook_owed && !torrent.hook_noticed;
    const bool delivered = torrent.record.done_at != 0 && !torrent.record.needs_delivery();
    return !delivered || untold;
}

void SwarmEngine::on(Torrent& torrent, const client::TorrentFailed& failed) {
    if (failed.writes_lost) {
        starter_.forget_pieces(torrent);
        parts_.traffic.update(torrent);
    }
    // A delivered release is read-only. A refused write means that a check has found damage in it.
    const bool damaged =
        failed.error_number == EACCES && torrent.record.role == TorrentRole::kRelease && torrent.owns_place();
    parts_.outcomes.fail(
        torrent,
        failed.content_changed || damaged ? TroubleReason::kContentChanged : reason_of(failed.error_number),
        failed.path.empty() ? failed.why : failed.path + ": " + failed.why);
}

void SwarmEngine::on(Torrent& torrent, const client::TrackerAnswered& answered) {
    torrent.tracker_times[answered.url] = {parts_.clock(), answered.peers};
    if (torrent.trouble != TroubleKind::kLocal) torrent.clear_error();
}

void SwarmEngine::on(Torrent& torrent, const client::TrackerFailed& failed) {
    torrent.tracker_times[failed.url].at = parts_.clock();
    if (torrent.trouble == TroubleKind::kLocal) return;
    torrent.trouble = TroubleKind::kTracker;
    torrent.trouble_text = failed.url + ": " + failed.why;
}

void SwarmEngine::on(Torrent& torrent, const client::PieceRejected& rejected) {
    // Counted in the activity's `failed`, and fetched again.
    for (const client::PieceRejected::Sender& sender : rejected.senders) {
        if (sender.banned)
            torrent.last_ban =
                sender.peer.to_string() + " was banned for a while because it sent damaged pieces";
        log::warning(sender.banned ? "damaged piece again, its sender is banned" : "damaged piece",
                     {torrent.log_id(),
                      torrent.log_name(),
                      {"piece", std::to_string(rejected.piece)},
                      {"from", sender.peer.to_string()},
                      {"client", sender.client}});
    }
}

void SwarmEngine::on(Torrent& torrent, const client::ContentMoved& moved) {
    Work work = torrent.end_work();
    bool watched = false;
    if (const auto* const delivery = std::get_if<Delivering>(&work)) {
        watched = delivery_.content_moved(torrent, *delivery);
    } else if (auto* const move = std::get_if<Relocating>(&work)) {
        torrent.space.reset();  // of the disk that it has left
        mover_.content_moved(torrent, *move, moved.folder);
    }
    if (!watched) parts_.places.watch(torrent);
    parts_.saver.touch(torrent);
    verifier_.delivery_advanced(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::FilePlaced& placed) {
    delivery_.file_placed(torrent, placed);
    verifier_.delivery_advanced(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::MoveFailed& failed) {
    delivery_.abort(torrent);
    torrent.record.moving_to.clear();
    parts_.places.watch(torrent);
    parts_.saver.touch_soon(torrent);
    parts_.outcomes.fail(torrent, reason_of(failed.error_number),
                         "cannot move the content to its destination: " + failed.why);
}

void SwarmEngine::on(Torrent& torrent, const client::FilePlaceFailed& failed) {
    delivery_.abort(torrent);
    parts_.outcomes.fail(torrent, reason_of(failed.error_number),
                         "cannot move a file to its destination: " + failed.why);
}

std::vector<std::string> SwarmEngine::start(TorrentNumber number) {
    Torrent& torrent = parts_.torrents.at(number);
    std::vector<std::string> replaced = StartRequest(parts_, starter_).start(torrent);
    check_now(torrent);  // its files were not watched while it was stopped
    return replaced;
}

void SwarmEngine::stop(TorrentNumber number) {
    Torrent& torrent = parts_.torrents.at(number);
    torrent.record.started = false;
    torrent.activity.paused = true;
    torrent.activity.rate_down = torrent.activity.rate_up = 0;
    parts_.traffic.update(torrent);
    torrent.space.reset();
    if (torrent.transfer.is_joined()) parts_.swarm.pause(torrent.transfer.id());
    parts_.saver.touch_soon(torrent);
}

void SwarmEngine::reannounce(TorrentNumber number) {
    Torrent& torrent = parts_.torrents.at(number);
    if (torrent.transfer.is_joined()) parts_.swarm.reannounce(torrent.transfer.id());
}

void SwarmEngine::change(TorrentNumber number, const TorrentChange& change) {
    Torrent& torrent = parts_.torrents.at(number);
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
    if (change.priority && torrent.is<Queued>()) parts_.queue.wait(torrent);
    if (apply_file_choices(change, torrent.files, torrent.record.file_choices))
        delivery_.choices_changed(torrent);
    if (change.trackers) {
        torrent.record.trackers = *change.trackers;
        if (torrent.transfer.is_joined())
            parts_.swarm.set_trackers(torrent.transfer.id(), torrent.record.trackers);
    }
    torrent.edited_at = parts_.clock();
    parts_.settings.apply_limits(torrent);
    parts_.saver.touch_soon(torrent);
}

void SwarmEngine::rename(TorrentNumber number, const std::string&, const std::string&) {
    throw Error(ExitCode::kUsage, parts_.torrents.at(number).record.name, "paths cannot be renamed here",
                "the content keeps the names of its torrent");
}

std::optional<TorrentNumber> SwarmEngine::find_in(std::string_view hash, const std::string& folder) const {
    const Torrent* const copy = parts_.torrents.copy_in(hash, folder);
    return copy == nullptr ? std::nullopt : std::optional(copy->number());
}

void SwarmEngine::change_session(const SessionChange& change) {
    parts_.settings.change(change);
    if (change.peer_limit_per_torrent)
        for (const auto& entry : parts_.torrents)
            parts_.outcomes.guarded(*entry.second, [&] { parts_.settings.apply_limits(*entry.second); });
    parts_.session_state.save();
}

SessionStats SwarmEngine::stats() const {
    SessionStats stats;
    stats.torrents = static_cast<int>(parts_.torrents.size());
    stats.problem = state_trouble();
    stats.cannot_save = !stats.problem.empty();
    for (const auto& [number, torrent] : parts_.torrents) {
        stats.paused += torrent->activity.paused ? 1 : 0;
        if (stats.problem.empty() && torrent->trouble == TroubleKind::kLocal &&
            torrent->record.role != TorrentRole::kRelease)
            stats.problem = torrent->record.name + ": " + torrent->trouble_text;
    }
    const Rates rates = parts_.traffic.rates();
    stats.rate_down = rates.down;
    stats.rate_up = rates.up;
    stats.active = static_cast<int>(parts_.traffic.busy_count());
    stats.current = parts_.session_state.current();
    stats.cumulative = parts_.session_state.cumulative();
    stats.cards = parts_.swarm.card_use();
    stats.zone = parts_.swarm.zone_traffic();
    return stats;
}

SessionView SwarmEngine::session() const {
    SessionView view = parts_.settings.view();
    // Port 0 is any free one, and the usual one may have been taken.
    view.peer_port = peer_port_.value_or(view.peer_port);
    return view;
}

}  // namespace shoal::daemon
