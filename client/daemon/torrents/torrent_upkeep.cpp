#include "client/daemon/torrents/torrent_upkeep.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/daemon/torrents/seed_goal.hpp"

namespace shoal::daemon {
namespace {

constexpr std::int64_t kRoundEvery = 5;    // seconds
constexpr std::size_t kIdleAtOnce = 2000;  // of 20,000 torrents each has its turn within a minute

}  // namespace

void TorrentUpkeep::tick() {
    for (const TorrentNumber number : parts_.queue.under_way()) {
        Torrent* const torrent = parts_.torrents.find(number);
        if (torrent != nullptr) parts_.outcomes.guarded(*torrent, [&] { ask_for_peers(*torrent); });
    }
    if (parts_.queue.last_tick() % kRoundEvery == 0) poll_round();
}

void TorrentUpkeep::poll_round() {
    std::erase_if(wanting_peers_,
                  [this](TorrentNumber number) { return parts_.torrents.find(number) == nullptr; });
    std::vector<TorrentNumber> numbers = parts_.traffic.busy();
    numbers.insert(numbers.end(), wanting_peers_.begin(), wanting_peers_.end());
    for (std::size_t left = std::min(parts_.torrents.size(), kIdleAtOnce); left > 0; --left) {
        last_polled_ = parts_.torrents.next_after(last_polled_).number();
        numbers.push_back(last_polled_);
    }
    std::sort(numbers.begin(), numbers.end());
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    for (const TorrentNumber number : numbers) {
        Torrent& one = parts_.torrents.at(number);
        parts_.outcomes.guarded(one, [&] {
            check_goal(one);
            ask_for_peers(one);
            const bool settled = one.complete() && one.owns_place() && one.trouble != TroubleKind::kLocal;
            // Chosen, and there was nothing to download: no event tells of that.
            if (settled && one.destination.has_staging() && one.is<Settled>() && one.record.awaits_files())
                one.request_flush();
        });
    }
}

void TorrentUpkeep::check_goal(Torrent& torrent) {
    if (!torrent.transfer.is_joined() || !torrent.complete() || torrent.activity.paused) return;
    const SeedGoal goal =
        seed_goal(torrent.record.settings, parts_.settings.view(), parts_.settings.options().seed_seconds);
    if (goal.empty()) return;
    SeedProgress progress;
    progress.uploaded = torrent.uploaded();
    progress.downloaded = torrent.downloaded();
    progress.size = torrent.size;
    progress.seconds_seeding = torrent.seconds_seeding(parts_.clock());
    progress.seconds_idle =
        parts_.clock() - std::max({torrent.record.active_at, torrent.started_at, torrent.record.done_at});
    if (!goal_met(goal, progress)) return;
    log::info("seeding goal met", {torrent.log_id(), torrent.log_name()});
    torrent.record.goal_met = true;
    torrent.record.started = false;
    torrent.activity.paused = true;
    parts_.swarm.pause(torrent.transfer.id());
    parts_.saver.touch(torrent);
}

void TorrentUpkeep::ask_for_peers(Torrent& torrent) {
    if (torrent.wants_peers()) {
        wanting_peers_.insert(torrent.number());
    } else {
        wanting_peers_.erase(torrent.number());
        torrent.fed_at = parts_.queue.last_tick();
    }
    // Ticks and not the clock, which may be set.
    const std::chrono::seconds without_progress(parts_.queue.last_tick() - torrent.fed_at);
    torrent.transfer.ask_for_peers(without_progress, torrent.trouble == TroubleKind::kTracker);
}

}  // namespace shoal::daemon
