#include "client/receive/download/seed_after_download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

void SeedAfterDownload::begin(TorrentId torrent, TimePoint now, TimePoint::duration download_took) {
    torrent_ = torrent;
    begun_ = last_announce_ = now;
    download_took_ = download_took;
    watch_.emplace(claim_.destination().wanted(claim_.content().manifest), claim_.destination().path());
}

bool SeedAfterDownload::poll(const TorrentStatus& status, TimePoint now) {
    using std::chrono::milliseconds;
    constexpr std::size_t kFilesPerPoll = 200;
    constexpr std::chrono::seconds kMaxAnnounceInterval{10};
    if (claim_.is_asked_to_leave()) return false;
    if (check_) poll_check();
    if (const std::string sign = check_ ? "" : watch_->changed(kFilesPerPoll, false); !sign.empty())
        verify(sign);
    if (check_) return true;
    const SeedingGoals& goals = claim_.options().goals;
    const SwarmInSight peers = count_peers(status);
    const LingerRule rule(goals, duration_cast<milliseconds>(download_took_));
    if (rule.may_leave(duration_cast<milliseconds>(now - begun_), peers)) return false;
    const bool only_the_tracker_sees_some =
        !goals.any() && status.leechers == 0 && peers.leechers_counted.value_or(0) > 0;
    if ((only_the_tracker_sees_some || goals.peers_done) && now - last_announce_ >= announce_after_) {
        last_announce_ = now;
        announce_after_ = std::min(2 * announce_after_, kMaxAnnounceInterval);
        swarm_.reannounce(torrent_);
    }
    return true;
}

SwarmInSight SeedAfterDownload::count_peers(const TorrentStatus& status) {
    // The tracker counts this host too. Connected seeds are counted where there is no tracker.
    peers_done_ = std::max({peers_done_, status.tracker_seeds.value_or(1) - 1, status.seeds});
    const bool has_trackers =
        !claim_.content().manifest.trackers.empty() || !claim_.options().trackers.empty();
    SwarmInSight peers;
    peers.leechers_connected = status.leechers;
    peers.awaiting_tracker = has_trackers && !tracker_answered_;
    if (tracker_answered_) peers.leechers_counted = status.tracker_leechers;
    peers.peers_done = peers_done_;
    if (status.bytes != 0)
        peers.ratio = static_cast<double>(status.uploaded) / static_cast<double>(status.bytes);
    return peers;
}

bool SeedAfterDownload::on_failed(const TorrentFailed& failure, TimePoint now) {
    if (failure.content_changed) {
        verify(failure.path + " " + failure.why);
        return true;
    }
    // Reads fail at the very moment of the delivery, and each of them is reported.
    const bool first = !first_retry_;
    if (first) first_retry_ = now;
    if (first || (failure.error_number == ENOENT && now - *first_retry_ < std::chrono::seconds(1))) {
        swarm_.retry(torrent_);
        return true;
    }
    claim_.listener().on_warning(fmt::format("seeding stopped: {}: {}", failure.path, failure.why));
    return false;
}

void SeedAfterDownload::verify(const std::string& sign) {
    if (check_) return;
    swarm_.pause(torrent_);
    change_ = sign;
    const Destination& destination = claim_.destination();
    check_.emplace(recheck_served(claim_.content().source.manifest,
                                  destination.wanted(claim_.content().manifest), destination.path()));
}

void SeedAfterDownload::poll_check() {
    if (!check_->has_ended()) {
        claim_.checking()(check_->progress());
        return;
    }
    CheckResult result = check_->take();
    check_.reset();
    if (!result.differs.empty())
        throw Error(ExitCode::kMismatch, claim_.destination().path().string(),
                    fmt::format("changed while it was being seeded: {}, {}", change_, result.differs),
                    "create a new torrent, or restore the original content");
    watch_ = std::move(result.stamps);
    swarm_.retry(torrent_);
}

}  // namespace shoal::client
