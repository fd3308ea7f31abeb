#include "client/daemon/torrents/torrent_copies.hpp"

#include <utility>

#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {
namespace {

enum class CopyPriority {
    kNone,      ///< it is stopped, or has only some of the files
    kServe,     ///< it is complete
    kDownload,  ///< it starts from a complete copy if there is one, and serves those pieces
    kPublish,   ///< it is a new source, which has all pieces
    kFinish,    ///< its files are being flushed, renamed or moved
};

CopyPriority priority_of(const Torrent& copy) {
    if (copy.is<Delivering>() || copy.is<Relocating>()) return CopyPriority::kFinish;
    if (!copy.record.started || copy.trouble == TroubleKind::kLocal) return CopyPriority::kNone;
    if (copy.is<Flushing>() || (copy.complete() && !copy.is_delivered() && copy.transfer.is_joined()))
        return CopyPriority::kFinish;
    if (copy.is_source() && !copy.is_delivered()) return CopyPriority::kPublish;
    if (!copy.is_delivered()) return CopyPriority::kDownload;
    return copy.record.wants_all() ? CopyPriority::kServe : CopyPriority::kNone;
}

}  // namespace

Torrent* TorrentCopies::joined_copy(const Torrent& torrent) const {
    return parts_.torrents.other_copy(torrent, [](const Torrent& copy) { return copy.transfer.is_joined(); });
}

const Torrent* TorrentCopies::delivered_copy(const Torrent& torrent) const {
    const auto is_usable = [](const Torrent& copy) { return copy.is_delivered() && copy.watch; };
    const Torrent* const release = parts_.torrents.other_copy(torrent, [&](const Torrent& copy) {
        return is_usable(copy) && copy.record.role == TorrentRole::kRelease && copy.record.wants_all();
    });
    return release != nullptr ? release : parts_.torrents.other_copy(torrent, is_usable);
}

bool TorrentCopies::defers_to_copy(Torrent& torrent, const manifest::Manifest* facts) {
    const Torrent* const joined = joined_copy(torrent);
    if (joined == nullptr) return false;
    const client::TorrentActivity joining = torrent.activity;
    if (facts != nullptr && torrent.watch && torrent.owns_place() && torrent.record.done_at != 0)
        torrent.show_idle(torrent.destination.wanted(*facts).total_size, parts_.clock());
    else
        torrent.activity.state = Torrent::State::kDownloading;
    if (priority_of(torrent) > priority_of(*joined)) {
        torrent.activity = joining;
        return false;
    }
    torrent.activity.paused = !torrent.record.started;
    torrent.begin(Standby{});
    standing_by_.insert(torrent.number());
    return true;
}

void TorrentCopies::make_way_for(const Torrent& torrent) {
    Torrent* const joined = joined_copy(torrent);
    if (joined == nullptr) return;
    if (joined->joining) {
        // The session does not know the pieces yet.
        if (const auto stored = parts_.store.load(joined->number())) joined->record.have = stored->have;
    } else {
        joined->record.have = parts_.swarm.have(joined->transfer.id());
    }
    auto watch = std::move(joined->watch);
    starter_.leave(*joined);
    joined->watch = std::move(watch);
    if (joined->watch && joined->owns_place())
        joined->show_idle(joined->record.wants_all() ? joined->size : joined->activity.wanted,
                          parts_.clock());
    joined->activity.rate_down = joined->activity.rate_up = 0;
    joined->activity.peers = joined->activity.seeds = 0;
    joined->begin(Standby{});
    standing_by_.insert(joined->number());
    parts_.traffic.update(*joined);
    parts_.saver.write_soon(*joined);
}

void TorrentCopies::join_instead(Torrent& torrent) {
    const Torrent* const joined = joined_copy(torrent);
    if (joined != nullptr && priority_of(*joined) == CopyPriority::kFinish) return;
    make_way_for(torrent);
    starter_.join(torrent);
}

void TorrentCopies::poll_standby() {
    for (const TorrentNumber number : std::exchange(standing_by_, {})) {
        Torrent* const torrent = parts_.torrents.find(number);
        if (torrent == nullptr || !torrent->is<Standby>()) continue;
        const Torrent* const joined = joined_copy(*torrent);
        if (torrent->trouble == TroubleKind::kLocal ||
            (joined != nullptr && priority_of(*torrent) <= priority_of(*joined)))
            standing_by_.insert(number);
        else
            parts_.outcomes.guarded(*torrent, [&] { starter_.join(*torrent); });
    }
}

}  // namespace shoal::daemon
