#include "client/torrent/served_torrent.hpp"

#include <utility>

namespace shoal::client {

void ServedTorrent::poll_files(std::size_t max_files) {
    if (!is_suspect()) suspect(watch_.changed(max_files, false));
}

void ServedTorrent::on_failed(const TorrentFailed& failure) {
    if (is_suspect()) return;
    // One change fails many reads, and some of them are reported only after the recheck.
    const bool may_be_late = was_rechecked_ && !failure.damaged_piece;
    suspect(may_be_late ? watch_.changed(watch_.files(), false) : failure.path + " " + failure.why);
    if (!is_suspect()) swarm_.retry(torrent_);
}

void ServedTorrent::suspect(std::string change) {
    if (change.empty()) return;
    change_ = std::move(change);
    swarm_.pause(torrent_);
    if (BackgroundCheck::Work work = recheck_()) check_ = std::make_unique<BackgroundCheck>(std::move(work));
}

std::optional<ServedTorrent::Change> ServedTorrent::poll_check() {
    if (!is_suspect() || (check_ && !check_->has_ended())) return std::nullopt;
    const std::string change = std::exchange(change_, {});
    if (!check_) return Change{change};
    CheckResult result = std::exchange(check_, nullptr)->take();
    if (!result.differs.empty()) return Change{change + ", " + result.differs};
    watch_ = std::move(*result.stamps);
    was_rechecked_ = true;
    swarm_.retry(torrent_);
    return Change{change, true};
}

Error changed_while_seeded(const std::filesystem::path& content, const std::string& change) {
    return {ExitCode::kMismatch, content.string(), "changed while it was being seeded: " + change,
            "create a new torrent, or restore the original content"};
}

}  // namespace shoal::client
