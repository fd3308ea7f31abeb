#include "client/daemon/torrents/torrent_outcomes.hpp"

#include <exception>

namespace shoal::daemon {

void TorrentOutcomes::fail(Torrent& torrent, TroubleReason reason, const std::string& text,
                           std::uint64_t missing_space) {
    // A full disk fails many writes at once.
    if (torrent.trouble == TroubleKind::kLocal) return;
    torrent.trouble = TroubleKind::kLocal;
    torrent.trouble_reason = reason;
    torrent.trouble_text = text;
    torrent.missing_space = missing_space;
    queue_.over(torrent);
    torrent.space.reset();
    if (torrent.transfer.is_joined()) swarm_.pause(torrent.transfer.id());
    torrent.activity.paused = true;
    log::error("torrent stopped", {torrent.log_id(), torrent.log_name(), {"why", text}});
    notify(TorrentNotice::Kind::kError, torrent);
}

void TorrentOutcomes::guarded(Torrent& torrent, const std::function<void()>& step) {
    try {
        step();
    } catch (const std::exception& failure) {
        const std::string why = failure.what();
        try {
            fail(torrent, reason_of(failure), why, client::missing_bytes_of(failure));
        } catch (const std::exception& another) {
            log::error("torrent cannot be stopped",
                       {torrent.log_id(), {"why", why}, {"and", another.what()}});
        }
    }
}

TorrentGuard TorrentOutcomes::guard() {
    return [this](Torrent& torrent, const std::function<void()>& step) { guarded(torrent, step); };
}

void TorrentOutcomes::notify(TorrentNotice::Kind kind, const Torrent& torrent) {
    notices_.push_back({kind, views_.view(torrent.number()), torrent.destination.content_path()});
}

}  // namespace shoal::daemon
