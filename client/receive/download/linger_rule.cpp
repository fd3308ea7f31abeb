#include "client/receive/download/linger_rule.hpp"

#include <algorithm>

namespace shoal::client {

using namespace std::chrono_literals;

void LingerRule::begin(TimePoint now, TimePoint::duration download_took, bool has_trackers) {
    begun_ = last_announce_ = now;
    download_took_ = download_took;
    has_trackers_ = has_trackers;
}

LingerRule::Action LingerRule::poll(const TorrentStatus& status, TimePoint now) {
    constexpr auto kMaxAnnounceInterval = 10s;
    // The tracker counts this host too. Connected seeds are counted where there is no tracker.
    peers_done_ = std::max({peers_done_, status.tracker_seeds.value_or(1) - 1, status.seeds});
    if (may_leave(status, now - begun_)) return Action::kLeave;
    const bool needs_count =
        goals_.any() ? goals_.peers_done.has_value() : status.leechers == 0 && tracker_sees_leechers(status);
    if (!needs_count || now - last_announce_ < announce_after_) return Action::kStay;
    last_announce_ = now;
    announce_after_ = std::min(2 * announce_after_, kMaxAnnounceInterval);
    return Action::kAnnounce;
}

bool LingerRule::may_leave(const TorrentStatus& status, TimePoint::duration since_done) const {
    if (goals_.any()) {
        const double ratio =
            status.bytes == 0 ? 0 : static_cast<double>(status.uploaded) / static_cast<double>(status.bytes);
        return (goals_.seed_for &&
                duration_cast<std::chrono::milliseconds>(since_done) >= *goals_.seed_for) ||
               (goals_.ratio && ratio >= *goals_.ratio) ||
               (goals_.peers_done && peers_done_ >= *goals_.peers_done);
    }
    if (since_done >= std::max<TimePoint::duration>(download_took_, 10s)) return true;
    // A tracker that answers at all does so within this; a dead one is no reason to stay.
    constexpr auto kAnswerTimeout = 3s;
    if (has_trackers_ && !tracker_answered_ && since_done < kAnswerTimeout) return false;
    return status.leechers == 0 && !tracker_sees_leechers(status);
}

}  // namespace shoal::client
