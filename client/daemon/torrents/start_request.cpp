#include "client/daemon/torrents/start_request.hpp"

#include <utility>

#include "client/content/existing_content.hpp"
#include "client/receive/staging/link_check.hpp"

namespace shoal::daemon {
namespace {

/// Returns whether the torrent is neither in the swarm nor on its way into it.
bool is_out(const Torrent& torrent) {
    return !torrent.transfer.is_joined() && !torrent.preparing() && !torrent.is<Queued>() &&
           !torrent.is<Standby>();
}

/// Returns whether the torrent may still have to write content. During a delivery, its activity may not yet
/// show that it is complete.
bool may_download(const Torrent& torrent) {
    return !torrent.complete() && torrent.has_metadata && !torrent.is_source() && !torrent.is<Delivering>();
}

/// Returns whether a check has found other content at its destination. A source is never replaced, but is
/// read again, in case it was restored.
bool has_other_content(const Torrent& torrent) {
    return torrent.record.is_unverified() && !torrent.is_source() && torrent.trouble == TroubleKind::kLocal &&
           (torrent.trouble_reason == TroubleReason::kPlaceTaken ||
            torrent.trouble_reason == TroubleReason::kContentChanged);
}

}  // namespace

std::vector<std::string> StartRequest::start(Torrent& torrent) {
    discard_stale_state(torrent);
    if (torrent.is<Standby>() && torrent.trouble == TroubleKind::kLocal)
        starter_.copies().join_instead(torrent);
    if (has_other_content(torrent)) return start_update(torrent);
    if (torrent.record.is_unverified()) torrent.record.started = true;  // a stopped torrent is not read
    if (is_out(torrent) && !rejoin(torrent)) return {};
    if (torrent.transfer.is_joined()) return resume(torrent);
    // It is being read, being copied or queued, and will start when it joins the swarm.
    torrent.clear_error();
    torrent.record.started = true;
    torrent.activity.paused = false;
    parts_.saver.touch_soon(torrent);
    return {};
}

void StartRequest::discard_stale_state(Torrent& torrent) {
    if (torrent.record.is_displaced()) {
        if (const Torrent* const owner = parts_.places.other_owner(torrent))
            throw ContentPlaces::not_its_own(torrent, *owner);
        // No other torrent owns the destination now. Its files are checked before anything is written.
        torrent.forget_pieces();
        torrent.destination.start_over(torrent.is_source());
    }
    if (is_out(torrent) && torrent.record.role == TorrentRole::kDownload && torrent.has_metadata &&
        !torrent.record.is_staged() && !client::is_there(torrent.destination.path())) {
        torrent.forget_pieces();
        torrent.destination.stage();
    }
    // A shared file may have been changed through the earlier release, and must then be replaced.
    if (torrent.destination.has_linked() && torrent.trouble == TroubleKind::kLocal &&
        torrent.trouble_reason != TroubleReason::kDiskFull) {
        starter_.leave(torrent);
        torrent.destination.set_linked({});
    }
}

bool StartRequest::rejoin(Torrent& torrent) {
    // The older version that it was to reuse may have been deleted.
    if (!client::is_there(torrent.record.reuse)) torrent.record.reuse.clear();
    // One request may start thousands of torrents that were waiting for free space.
    if (torrent.record.is_staged())
        starter_.join_in_turn(torrent, parts_.store.manifest(torrent.number()).value_or(""));
    else
        starter_.join(torrent);
    return !is_out(torrent);
}

std::vector<std::string> StartRequest::start_update(Torrent& torrent) {
    if (const auto link = parts_.places.find_link(torrent)) throw client::link_error(*link);
    parts_.places.require_replaceable(torrent);
    torrent.clear_error();
    torrent.record.started = true;
    torrent.started_at = parts_.clock();
    std::vector<std::string> replaced = parts_.places.doubtful_files(torrent);
    starter_.begin_update(torrent);
    return replaced;
}

std::vector<std::string> StartRequest::resume(Torrent& torrent) {
    if (const auto link = may_download(torrent) ? parts_.places.find_link(torrent) : std::nullopt)
        throw client::link_error(*link);
    const bool was_failed = torrent.trouble == TroubleKind::kLocal;
    torrent.clear_error();
    // A complete download stays undelivered if another file is at its destination.
    const bool undelivered =
        torrent.has_metadata && torrent.record.needs_delivery() && parts_.places.has_all_wanted(torrent);
    std::vector<std::string> replaced;
    if (was_failed && undelivered) {
        replaced = parts_.places.doubtful_files(torrent);
        torrent.permit_repair();
    }
    if (!torrent.record.started || was_failed || torrent.activity.paused) torrent.started_at = parts_.clock();
    torrent.record.started = true;
    torrent.record.goal_met = false;
    parts_.saver.touch_soon(torrent);
    if (!undelivered && !reserve_space(torrent)) return {};
    if (!undelivered && parts_.engine.repair_if_damaged(torrent)) return {};
    torrent.activity.paused = false;
    parts_.swarm.retry(torrent.transfer.id());
    // The session reverts a selection for which it could not copy data to or from the parts file.
    if (was_failed && !torrent.record.file_choices.empty())
        parts_.swarm.choose_files(torrent.transfer.id(), torrent.record.file_choices);
    parts_.suppliers.start_web_seeds(torrent);
    if (undelivered) torrent.request_flush();
    return replaced;
}

bool StartRequest::reserve_space(Torrent& torrent) {
    const bool grows = may_download(torrent) && torrent.record.is_staged();
    if (!grows || torrent.space) return true;
    const auto facts = facts_of(parts_.store, torrent);
    if (!facts) return true;
    torrent.space = starter_.find_room(torrent, *facts, true);
    return torrent.space != nullptr;
}

}  // namespace shoal::daemon
