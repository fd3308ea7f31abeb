#include "client/daemon/torrents/content_mover.hpp"

#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/receive/staging/finish_move.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

}  // namespace

void ContentMover::relocate(Torrent& torrent, const std::string& folder, bool move) {
    if (std::error_code missing;
        move && !torrent.is<Relocating>() && fs::equivalent(folder, torrent.record.folder, missing))
        return;
    if (!torrent.has_metadata && !torrent.record.magnet.empty()) return redirect_magnet(torrent, folder);
    if (move && torrent.record.is_unverified())
        throw Error(ExitCode::kUsage, torrent.destination.path().string(),
                    "is not known to hold this torrent's content",
                    "wait until it is verified, or move the torrent without its content");
    if ((torrent.preparing() && !torrent.is<Inspecting>()) || torrent.is<Delivering>() ||
        torrent.is<Relocating>())
        throw Error(ExitCode::kUsage, torrent.record.name, "is being moved", "try again when that is done");
    if (const Torrent* const source =
            move && !torrent.record.is_staged() ? parts_.places.source_at(torrent) : nullptr)
        throw source_is_read_only(*source);
    if (torrent.is<Standby>() && move) starter_.copies().join_instead(torrent);
    const bool found_no_room = !torrent.transfer.is_joined() && torrent.trouble == TroubleKind::kLocal &&
                               torrent.trouble_reason == TroubleReason::kDiskFull && !torrent.is<Queued>();
    if (found_no_room && torrent.record.is_staged() && move) {
        // The swarm moves what there is. A stopped torrent needs no room to join it.
        torrent.record.started = false;
        starter_.join(torrent);
    }
    if (!torrent.has_metadata ||
        (move && !torrent.transfer.is_joined() && !torrent.record.is_displaced() && !torrent.is_source()))
        throw Error(ExitCode::kUsage, torrent.record.name, "has no content yet");
    if (torrent.record.is_displaced() && move)
        throw Error(ExitCode::kUsage, torrent.destination.path().string(),
                    "no longer holds this torrent's content", "move the torrent without its content");
    if (const fs::path place = fs::path(folder) / torrent.record.name;
        torrent.is_source() && !client::is_there(place))
        throw file_error(place.string(), ENOENT);
    if (torrent.record.is_staged() && !move && !client::is_there(fs::path(folder) / torrent.record.name))
        throw Error(ExitCode::kUsage, torrent.record.name,
                    "is still being downloaded, and is not in " + folder,
                    "wait until it is done, or move it");
    const std::string made = client::first_missing(folder).string();
    make_directories(folder);
    torrent.edited_at = parts_.clock();
    parts_.staging.remove_spares();
    if (!move) {
        starter_.leave(torrent);
        if (const auto staging = torrent.destination.exchange_staging()) staging->remove_if_unused();
        torrent.record.folder = folder;
        parts_.torrents.place_changed(torrent);
        torrent.record.made_folder = made;
        return starter_.look_at_destination(torrent);
    }
    if (const fs::path place = fs::path(folder) / torrent.record.name; client::is_there(place))
        throw Error(ExitCode::kUsage, place.string(), "is there already", "move it away");
    Relocating relocating{made, nullptr};
    if (torrent.destination.has_staging()) {
        relocating.staging = std::make_unique<client::StagingFolder>(folder, torrent.record.hash);
        relocating.staging->open();
        if (const auto facts = facts_of(parts_.store, torrent))
            client::protect_directory(*facts, relocating.staging->folder());
    }
    const fs::path target =
        torrent.record.is_staged() ? relocating.staging->session_folder() : fs::path(folder);
    torrent.watch.reset();
    // Before it begins: a daemon that is killed on the way looks in both folders.
    torrent.record.moving_to = folder;
    parts_.saver.write(torrent);
    parts_.staging.flush_state();
    torrent.begin(std::move(relocating));
    parts_.swarm.move(torrent.transfer.id(), target);
}

void ContentMover::redirect_magnet(Torrent& torrent, const std::string& folder) {
    TorrentRecord& record = torrent.record;
    const std::string made = client::first_missing(folder).string();
    make_directories(folder);
    parts_.removals.leave_made_folders(record.folder, record.made_folder);
    record.folder = folder;
    record.made_folder = made;
    torrent.destination.exchange_staging();
    torrent.edited_at = parts_.clock();
    parts_.torrents.place_changed(torrent);
    parts_.saver.write(torrent);
}

void ContentMover::content_moved(Torrent& torrent, Relocating& move, const fs::path& folder) {
    TorrentRecord& record = torrent.record;
    move_tree_entries(torrent, record.moving_to);
    client::sync_move(record.folder, record.moving_to);
    parts_.removals.leave_made_folders(record.folder, record.made_folder);
    record.folder = std::exchange(record.moving_to, {});
    record.made_folder = std::move(move.made_folder);
    log::info("content moved", {torrent.log_name(), {"folder", folder.string()}});
    // At once: a daemon that is killed now must not look where it was.
    parts_.torrents.place_changed(torrent);
    parts_.saver.write(torrent);
    parts_.staging.flush_state();
    StagingPool::drop(torrent);
    torrent.destination.exchange_staging(std::move(move.staging));
    // Content may have become complete during the move.
    const bool unfinished = record.needs_delivery() || record.done_at == 0;
    if (unfinished && parts_.places.has_all_wanted(torrent)) torrent.request_flush();
}

void ContentMover::resumed_move_ended(Torrent& torrent, const std::exception_ptr& failure) {
    torrent.end_work();
    TorrentRecord& record = torrent.record;
    const std::string to = std::exchange(record.moving_to, {});
    if (!failure) {
        move_tree_entries(torrent, to);
        torrent.destination.staging_layout().remove_leftovers();
        parts_.removals.leave_made_folders(record.folder, std::exchange(record.made_folder, {}));
        record.folder = to;
    }
    // Nobody watched it on its way: all of it is read again.
    record.have = {};
    record.content_mark = 0;
    record.content_ctime = 0;
    parts_.torrents.place_changed(torrent);
    parts_.store.save(record);
    starter_.join(torrent);
    if (failure) std::rethrow_exception(failure);
}

void ContentMover::move_tree_entries(const Torrent& torrent, const std::string& folder) const {
    if (torrent.record.is_staged() || torrent.record.is_partial()) return;
    if (const auto facts = facts_of(parts_.store, torrent))
        client::move_tree_entries(*facts, torrent.destination.path(), fs::path(folder) / torrent.record.name);
}

}  // namespace shoal::daemon
