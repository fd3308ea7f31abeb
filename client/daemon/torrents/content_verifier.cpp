#include "client/daemon/torrents/content_verifier.hpp"

#include <fmt/format.h>

#include <utility>

#include "client/daemon/torrents/start_request.hpp"

namespace shoal::daemon {
namespace {

std::string source_changed(const Torrent& torrent, const std::string& difference) {
    return fmt::format(
        "the published source {} has changed{}{}. Restore it and resume the torrent, or publish "
        "a copy of the same content",
        torrent.destination.path().string(), difference.empty() ? "" : ": ", difference);
}

}  // namespace

void ContentVerifier::verify(Torrent& torrent) {
    if (!torrent.has_metadata) throw Error(ExitCode::kUsage, torrent.record.name, "has no metadata yet");
    if (torrent.preparing()) return;  // all of it is looked at after that
    if (torrent.record.is_displaced()) {
        StartRequest(parts_, starter_).start(torrent);  // which checks all of it first
        return;
    }
    if (torrent.is<Delivering>()) {
        // The content has its final name already, but the record and the swarm still have the staged one.
        torrent.verify_after_delivery = true;
        return;
    }
    if (!torrent.transfer.is_joined()) starter_.join(torrent);
    if (!torrent.transfer.is_joined()) return;
    if (!torrent.record.is_unverified() &&
        (!torrent.record.is_staged() || parts_.places.find_link(torrent))) {
        // What turns out to be other content is somebody's: it is said, and not written over.
        torrent.destination.distrust();
        torrent.doubt_for_user();
        parts_.swarm.hold(torrent.transfer.id());
    }
    torrent.user_awaits_result();
    if (torrent.joining())
        torrent.defer_recheck();
    else
        recheck(torrent);
    // From now on: what is saved before the swarm says so must not be the bits of a check that has not begun.
    // A stopped torrent waits with it until it is started.
    if (torrent.record.started) torrent.activity.state = Torrent::State::kCheckWaiting;
    parts_.saver.touch_soon(torrent);
}

void ContentVerifier::recheck(Torrent& torrent) {
    torrent.begin_recheck();
    parts_.swarm.recheck(torrent.transfer.id());
}

void ContentVerifier::content_changed(Torrent& torrent, const std::string& seen) {
    log::warning("content changed while it was served",
                 {torrent.log_id(), torrent.log_name(), {"seen", seen}});
    if (torrent.watch) torrent.last_watch = std::move(torrent.watch);
    torrent.doubt_after_change(seen);
    torrent.destination.distrust();
    parts_.swarm.hold(torrent.transfer.id());
    // Reading all of a source cannot clear a file that is missing or has another size.
    if (torrent.is_source() && !parts_.places.difference(torrent).empty()) {
        starter_.leave(torrent);
        torrent.reset_activity();
        parts_.saver.touch_soon(torrent);
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged, source_changed(torrent, seen));
    }
    recheck(torrent);
    torrent.activity.state = Torrent::State::kCheckWaiting;
    parts_.saver.touch_soon(torrent);
}

void ContentVerifier::content_touched(Torrent& torrent) {
    const bool release = torrent.record.role == TorrentRole::kRelease && torrent.watch;
    if (const std::string differs = release ? parts_.places.difference(torrent) : ""; !differs.empty())
        return content_changed(torrent, differs);
    torrent.watch.reset();
    parts_.places.watch(torrent);
}

void ContentVerifier::evaluate_check(Torrent& torrent) {
    const bool known = torrent.complete() || torrent.activity.state == Torrent::State::kDownloading;
    if (!known) return;
    const std::string differs = torrent.complete() ? parts_.places.difference(torrent) : "";
    const std::optional<std::string> change = torrent.end_doubt();
    if (torrent.complete() && differs.empty()) {
        torrent.destination.accept(true);
        if (change) log::info("content is the same as before", {torrent.log_id(), torrent.log_name()});
        if (const Torrent* const owner = parts_.places.other_owner(torrent))
            log::info("content is the same as another torrent's",
                      {{"path", torrent.destination.path().string()},
                       torrent.log_id(),
                       {"other", std::to_string(owner->record.number)}});
        parts_.swarm.approve(torrent.transfer.id());
        if (torrent.record.awaits_files())
            torrent.request_flush();
        else if (!torrent.record.is_staged())
            StagingPool::remove_leftovers(torrent);
        return parts_.saver.touch(torrent);
    }
    if (torrent.is_source())
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged,
                                    source_changed(torrent, change.value_or(differs)));
    if (differs.empty() && parts_.places.only_lacks_files(torrent)) {
        torrent.destination.accept(false);
        delivery_.choices_changed(torrent);
        parts_.swarm.approve(torrent.transfer.id());
        return parts_.saver.touch(torrent);
    }
    if (torrent.record.may_replace() && !parts_.places.find_link(torrent))
        return starter_.begin_update(torrent);
    if (const Torrent* const owner = parts_.places.other_owner(torrent)) {
        return parts_.outcomes.fail(
            torrent, TroubleReason::kPlaceTaken,
            fmt::format("{} is the content of torrent {} ({}): start this one again to "
                        "replace that content when the download is complete, which stops the other torrent",
                        torrent.destination.path().string(), owner->record.number, owner->record.name));
    }
    if (change)
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged,
                                    fmt::format("content changed: {}. Restore the old content, or resume the "
                                                "torrent to download it again and replace the changed files",
                                                differs.empty() ? *change : differs));
    // Somebody else's file under our name: only the user can say that it may be overwritten.
    parts_.outcomes.fail(
        torrent, TroubleReason::kPlaceTaken,
        fmt::format("{} already exists with different content{}: move it away, or resume the "
                    "torrent to replace the files that differ once the download is complete",
                    torrent.destination.content_path().string(),
                    differs.empty() ? "" : " (" + differs + ")"));
}

void ContentVerifier::joined(Torrent& torrent) {
    // Where it did not believe what was saved, it checks everything anyway.
    if (torrent.end_joining() && !torrent.checking()) verify(torrent);
}

void ContentVerifier::delivery_advanced(Torrent& torrent) {
    if (std::exchange(torrent.verify_after_delivery, false)) verify(torrent);
}

}  // namespace shoal::daemon
