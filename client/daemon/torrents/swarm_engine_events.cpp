#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <variant>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/finish_move.hpp"
#include "client/content/link_check.hpp"
#include "client/daemon/api/trouble_reason.hpp"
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

namespace fs = std::filesystem;
using client::TorrentActivity;

void SwarmEngine::handle(const client::Event& event) {
    std::visit(
        [this](const auto& one) {
            if constexpr (requires { one.torrent; }) {
                Torrent* const torrent = torrents_.of_swarm(one.torrent);
                // Without one it was removed while the event was under way.
                if (torrent != nullptr) guarded(*torrent, [&] { on(*torrent, one); });
            } else {
                on(one);
            }
        },
        event);
}

void SwarmEngine::on(const client::Listening& listening) {
    log::info("listening for peers", {{"address", listening.endpoint.to_string()}});
    listening_.push_back(listening.endpoint);
}

void SwarmEngine::on(const client::ListenFailed& failed) {
    log::error("cannot listen for peers", {{"address", failed.address}, {"why", failed.why}});
}

void SwarmEngine::on(Torrent& torrent, const client::ContentChecked&) {
    if (torrent.look == Look::kAgain) torrent.look = Look::kOver;
}

void SwarmEngine::on(Torrent& torrent, const client::Finished&) {
    queue_.over(torrent);
    space_.release(torrent.number());
    const bool untold = torrent.record.hook_owed && !torrent.hook_noticed;
    const bool delivered = torrent.record.done_at != 0 && !torrent.record.staged && !torrent.awaits_files();
    if (delivered && !untold) return;
    await_flush(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::Flushed&) {
    // An earlier one does not speak of what was chosen, and came, since.
    if (torrent.flushes > 0 && --torrent.flushes > 0) return;
    if (torrent.is<Flushing>()) content_complete(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::TorrentFailed& failed) {
    if (failed.content_changed && torrent.owns_place() && torrent.complete()) {
        swarm_.retry(torrent.swarm_id);
        return doubt(torrent, failed.path + " " + failed.why);
    }
    // A read that met the very moment of the delivery.
    if (torrent.is<Delivering>()) return swarm_.retry(torrent.swarm_id);
    local_trouble(torrent,
                  failed.content_changed ? TroubleReason::kContentChanged : reason_of(failed.error_number),
                  failed.path.empty() ? failed.why : failed.path + ": " + failed.why);
}

void SwarmEngine::on(Torrent& torrent, const client::TrackerAnswered& answered) {
    torrent.tracker_times[answered.url] = {clock_(), answered.peers};
    if (torrent.trouble == TroubleKind::kLocal) return;
    torrent.trouble = TroubleKind::kNone;
    torrent.trouble_text.clear();
}

void SwarmEngine::on(Torrent& torrent, const client::TrackerFailed& failed) {
    torrent.tracker_times[failed.url].at = clock_();
    if (torrent.trouble == TroubleKind::kLocal) return;
    torrent.trouble = TroubleKind::kTracker;
    torrent.trouble_text = failed.url + ": " + failed.why;
}

void SwarmEngine::on(Torrent& torrent, const client::ResumeDataReady& resume) {
    saver_.write_soon(torrent, resume);
}

void SwarmEngine::on(Torrent& torrent, const client::ResumeDataFailed&) {
    saver_.no_answer(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::PieceRejected& rejected) {
    if (torrent.held_blocks.contains(rejected.piece)) return distrust_held_blocks(torrent);
    // Counted in the activity's `failed`, and fetched again.
    for (const client::PieceRejected::Sender& sender : rejected.senders) {
        log::warning(sender.banned ? "damaged piece again, its sender is banned" : "damaged piece",
                     {{"id", std::to_string(torrent.record.number)},
                      {"torrent", torrent.record.name},
                      {"piece", std::to_string(rejected.piece)},
                      {"from", sender.peer.to_string()},
                      {"client", sender.client}});
    }
    if (torrent.web_seeds) torrent.web_seeds->piece_rejected(rejected.piece);
}

void SwarmEngine::on(Torrent& torrent, const client::WebSeedFailed& failed) {
    web_seeds_.failed(torrent, failed);
}

void SwarmEngine::on(Torrent& torrent, const client::MoveFailed& failed) {
    end_delivery(torrent);
    torrent.record.moving_to.clear();
    watch(torrent);
    saver_.touch_soon(torrent);
    local_trouble(torrent, reason_of(failed.error_number),
                  fmt::format("cannot move the content into its place: {}", failed.why));
}

void SwarmEngine::on(const client::ActivityChanged& changed) {
    // The rates of a torrent fade out over 40 s. Where thousands of small ones do, their news would take more
    // time than they did.
    constexpr std::size_t kNewsATick = 1000;
    constexpr std::size_t kLongestPause = 4;
    next_activity_ =
        ticks_ + static_cast<std::int64_t>(std::min(changed.torrents.size() / kNewsATick, kLongestPause));
    for (const TorrentActivity& activity : changed.torrents) {
        Torrent* const torrent = torrents_.of_swarm(activity.torrent);
        if (torrent != nullptr) guarded(*torrent, [&] { update(*torrent, activity); });
    }
}

void SwarmEngine::update(Torrent& torrent, const TorrentActivity& activity) {
    const bool moved_bytes =
        activity.downloaded != torrent.activity.downloaded || activity.uploaded != torrent.activity.uploaded;
    // What it has when it joins is what was saved of it, or is read again.
    const bool as_saved = torrent.joining() && torrent.held_blocks.empty();
    if (moved_bytes || (activity.done != torrent.activity.done && !as_saved)) saver_.touch(torrent);
    if (activity.downloaded != torrent.activity.downloaded || activity.state != torrent.activity.state)
        torrent.fed_at = ticks_;
    if (moved_bytes) {
        torrent.record.active_at = clock_();
        const auto down = activity.downloaded - std::min(activity.downloaded, torrent.activity.downloaded);
        const auto up = activity.uploaded - std::min(activity.uploaded, torrent.activity.uploaded);
        session_state_.count_transfer(down, up);
        traffic_.count(down, up);
    }
    const bool was_complete = torrent.complete();
    torrent.activity = activity;
    space_.update(torrent);
    // More files were chosen.
    if (was_complete && activity.state == TorrentActivity::State::kDownloading && torrent.record.started)
        web_seeds_.begin(torrent);
    if (torrent.look == Look::kAgain && !torrent.checking())
        torrent.activity.state = TorrentActivity::State::kCheckWaiting;
    torrent.activity_at = clock_();
    traffic_.update(torrent);
    if (torrent.record.foreign && torrent.look != Look::kAgain) judge_foreign(torrent);
    if (!torrent.watch) watch(torrent);
    if (torrent.joining() && activity.state != TorrentActivity::State::kCheckWaiting) joined(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::BecameDormant&) {
    queue_.over(torrent);
    torrent.end_run(clock_());
    torrent.tracker_times.clear();
    TorrentActivity& activity = torrent.activity;
    activity.state = TorrentActivity::State::kFinished;
    activity.wanted = activity.wanted_done = activity.done = torrent.size;
    activity.rate_down = activity.rate_up = 0;
    activity.peers = activity.seeds = 0;
    // Their clocks go on from here, see Torrent::seconds_without_news().
    activity.seconds_seeding = torrent.record.seconds_seeding;
    activity.seconds_active = activity.seconds_seeding + torrent.record.seconds_downloading;
    torrent.activity_at = clock_();
    traffic_.update(torrent);
    if (torrent.joining()) joined(torrent);
}

void SwarmEngine::recheck(Torrent& torrent) {
    torrent.look = Look::kAgain;
    swarm_.recheck(torrent.swarm_id);
}

void SwarmEngine::judge_foreign(Torrent& torrent) {
    const bool known = torrent.complete() || torrent.activity.state == TorrentActivity::State::kDownloading;
    if (!known) return;
    const std::string differs = torrent.complete() ? places_.difference(torrent) : "";
    const Question question = std::exchange(torrent.question, {});
    const auto* const change = std::get_if<SeenToChange>(&question);
    if (torrent.complete() && differs.empty()) {
        // What was asked for when it was added is settled.
        torrent.record.foreign = torrent.record.replaces = false;
        torrent.record.reuse.clear();
        if (change != nullptr)
            log::info("content is the same as before",
                      {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
        if (const Torrent* const owner = places_.other_owner(torrent))
            log::info("content is the same as another torrent's",
                      {{"path", torrent.place().string()},
                       {"id", std::to_string(torrent.record.number)},
                       {"other", std::to_string(owner->record.number)}});
        swarm_.approve(torrent.swarm_id);
        if (torrent.awaits_files())
            flush(torrent);
        else if (!torrent.record.staged)
            remove_leftovers(torrent);
        return saver_.touch(torrent);
    }
    if (torrent.is_source())
        return local_trouble(torrent, TroubleReason::kContentChanged,
                             source_changed(torrent, change != nullptr ? change->what : differs));
    if (differs.empty() && places_.only_lacks_files(torrent)) {
        torrent.record.foreign = false;
        choices_changed(torrent);
        swarm_.approve(torrent.swarm_id);
        return saver_.touch(torrent);
    }
    if (torrent.record.replaces && !places_.find_link(torrent)) return begin_update(torrent);
    if (const Torrent* const owner = places_.other_owner(torrent)) {
        return local_trouble(
            torrent, TroubleReason::kPlaceTaken,
            fmt::format("{} is the content of torrent {} ({}): start this one again to "
                        "have it take the place over when it is complete, which stops that one",
                        torrent.place().string(), owner->record.number, owner->record.name));
    }
    if (change != nullptr)
        return local_trouble(
            torrent, TroubleReason::kContentChanged,
            fmt::format("content changed: {}. Put the old content back, or start the torrent again to "
                        "have what is there replaced when that is complete",
                        differs.empty() ? change->what : differs));
    // Somebody else's file under our name: only the user can say that it may be overwritten.
    local_trouble(torrent, TroubleReason::kPlaceTaken,
                  fmt::format("{} is there already, with other content{}: move it away, or start the "
                              "torrent again to have it replaced when that is complete",
                              torrent.content_path().string(), differs.empty() ? "" : " (" + differs + ")"));
}

void SwarmEngine::joined(Torrent& torrent) {
    const Look before = std::exchange(torrent.look, Look::kOver);
    // Where it did not believe what was saved, it checks everything anyway.
    if (before == Look::kJoiningToVerify && !torrent.checking()) verify(torrent.record.number);
}

void SwarmEngine::content_complete(Torrent& torrent) {
    torrent.work = Settled{};
    // Others were chosen meanwhile: it is told again when these are there too. Where nobody ever chose, and
    // no check is under way, the swarm said so itself.
    const bool chosen = !torrent.record.file_choices.empty();
    const bool looking = torrent.look == Look::kAgain || torrent.look == Look::kJoiningToVerify;
    if ((chosen || looking) && !places_.has_all_wanted(torrent)) return;
    if (!torrent.record.staged) {
        if (torrent.record.foreign && !places_.difference(torrent).empty()) return;
        if (!torrent.awaits_files()) return announce_done(torrent);
        if (!torrent.record.foreign) deliver_awaited(torrent);
        return;
    }
    const bool delivered =
        torrent.staging->finish_delivery(torrent.record.name) == client::StagingFolder::Delivery::kOver;
    if (!delivered && client::is_there(torrent.place()) && !torrent.record.replaces) {
        local_trouble(torrent, TroubleReason::kPlaceTaken,
                      fmt::format("{} appeared while it was downloaded: move it away, or start the "
                                  "torrent again to have it replaced",
                                  torrent.place().string()));
        return;
    }
    std::error_code error;
    if (fs::is_symlink(torrent.place(), error)) throw client::link_error(torrent.place());
    torrent.work = delivered ? Delivering{} : Delivering{deliver(torrent)};
    swarm_.move(torrent.swarm_id, torrent.record.folder);
}

void SwarmEngine::on(Torrent& torrent, const client::ContentMoved& moved) {
    Work work = std::exchange(torrent.work, {});
    bool watched = false;
    if (const auto* const delivery = std::get_if<Delivering>(&work)) {
        torrent.record.staged = torrent.record.replaces = false;
        torrent.record.placed = delivery->placed;
        if (torrent.record.file_choices.empty()) {
            // Who waits for the content need not wait for the news of it.
            torrent.activity.state = TorrentActivity::State::kFinished;
            torrent.activity.done = torrent.activity.wanted_done = torrent.activity.wanted = torrent.size;
        }
        if (const auto facts = torrent.record.placed.empty() ? std::nullopt : facts_of(store_, torrent))
            swarm_.place_files(torrent.swarm_id, places_.hidden_paths(torrent, *facts));
        announce_done(torrent);
        watched = torrent.watch != nullptr && !delivery->choices_changed;
        delivered_.push_back(std::move(torrent.staging));
        if (delivery->choices_changed) {
            flush_state();  // the folder is needed again
            choices_changed(torrent);
        }
    } else if (auto* const move = std::get_if<Relocating>(&work)) {
        space_.release(torrent.number());  // of the disk that it has left
        move_tree_entries(torrent, torrent.record.moving_to);
        client::sync_move(torrent.record.folder, torrent.record.moving_to);
        removals_.leave_made_folders(torrent.record.folder, torrent.record.made_folder);
        torrent.record.folder = std::exchange(torrent.record.moving_to, {});
        torrent.record.made_folder = std::move(move->made_folder);
        log::info("content moved", {{"torrent", torrent.record.name}, {"folder", moved.folder.string()}});
        // At once: a daemon that is killed now must not look where it was.
        torrents_.place_changed(torrent);
        saver_.write(torrent);
        flush_state();
        drop_staging(torrent);
        torrent.staging = std::move(move->staging);
        // What got complete on the way.
        const bool unfinished =
            torrent.record.staged || torrent.awaits_files() || torrent.record.done_at == 0;
        if (unfinished && places_.has_all_wanted(torrent)) flush(torrent);
    }
    if (!watched) watch(torrent);
    saver_.touch(torrent);
}

void SwarmEngine::remove_staging(client::StagingFolder& staging) {
    try {
        staging.remove();
    } catch (const Error& failure) {
        log::warning("hidden folder stays", {{"why", failure.what()}});
    }
}

void SwarmEngine::drop_staging(Torrent& torrent) {
    if (torrent.staging) remove_staging(*torrent.staging);
    torrent.staging.reset();
}

void SwarmEngine::remove_leftovers(const Torrent& torrent) {
    try {
        torrent.hidden_folder().remove_leftovers();
    } catch (const Error& failure) {
        log::warning("hidden folder stays", {{"why", failure.what()}});
    }
}

void SwarmEngine::announce_done(Torrent& torrent) {
    const bool first_time = torrent.record.done_at == 0;
    if (first_time) {
        torrent.record.done_at = clock_();
        torrent.record.hook_owed = options_.done_hook;
    }
    if (!torrent.watch) watch(torrent);
    // Before the hidden folder goes, see flush_state(): a daemon that is killed then must find the content
    // where it is. What the session knows follows, in most cases before that is written.
    saver_.write_soon(torrent);
    if (!StateSaver::knows_all(torrent)) saver_.save_now(torrent);
    if (first_time)
        log::info("torrent done",
                  {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
    if (!torrent.record.hook_owed || std::exchange(torrent.hook_noticed, true)) return;
    if (!first_time)
        log::info("hook of a torrent that was done before the daemon ended",
                  {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
    notices_.push_back(
        {TorrentNotice::Kind::kDone, views_.view(torrent.record.number), torrent.content_path()});
}

void SwarmEngine::hook_ended(TorrentNumber number) {
    Torrent* const torrent = torrents_.find(number);
    if (torrent == nullptr || !std::exchange(torrent->record.hook_owed, false)) return;
    // At once: what is saved as owed runs again.
    saver_.write(*torrent);
}

void SwarmEngine::local_trouble(Torrent& torrent, TroubleReason reason, const std::string& text) {
    // A full disk fails many writes at once.
    if (torrent.trouble == TroubleKind::kLocal) return;
    torrent.trouble = TroubleKind::kLocal;
    torrent.trouble_reason = reason;
    torrent.trouble_text = text;
    queue_.over(torrent);
    space_.release(torrent.number());
    if (torrent.swarm_id != 0) swarm_.pause(torrent.swarm_id);
    torrent.activity.paused = true;
    log::error(
        "torrent stopped",
        {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}, {"why", text}});
    notices_.push_back(
        {TorrentNotice::Kind::kError, views_.view(torrent.record.number), torrent.content_path()});
}

void SwarmEngine::on(Torrent& torrent, const client::MetadataReceived& metadata) {
    manifest::parse_info(metadata.info, torrent.record.name);  // throws on anything unsafe
    const manifest::Manifest facts = manifest::parse_manifest(metadata.manifest, torrent.record.name);
    leave_swarm(torrent);
    if (torrent.record.file_choices.empty()) {
        const client::Magnet magnet = client::parse_magnet(torrent.record.magnet);
        torrent.record.file_choices = client::select_places(facts, magnet.files).choices;
    }
    choose_place(torrent, facts.name);
    torrent.record.name = facts.name;
    // The place before the manifest: a daemon that is killed in between asks for the metadata again, and one
    // that comes back with it knows that nothing may be downloaded under the final name.
    store_.save(torrent.record);
    store_.save_manifest(torrent.record.number, metadata.manifest);
    join_swarm(torrent, metadata.manifest);
    saver_.touch(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::MetadataRejected&) {
    log::warning("a peer's metadata does not match the magnet link",
                 {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
}

void SwarmEngine::on(Torrent& torrent, const client::PieceLayersReceived& received) {
    const auto bytes = store_.manifest(torrent.record.number);
    if (!bytes) return;
    store_.save_manifest(torrent.record.number,
                         manifest::add_piece_layers(*bytes, received.layers, torrent.record.name));
}

std::vector<TorrentNotice> SwarmEngine::take_notices() {
    return std::exchange(notices_, {});
}

}  // namespace shoal::daemon
