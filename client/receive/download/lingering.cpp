#include "client/receive/download/lingering.hpp"

#include <algorithm>

namespace shoal::client {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

void Lingering::begin(TimePoint now, TimePoint::duration download_took) {
    // Hosts of one swarm finish together: a first look soon, and each further one after twice the time.
    constexpr std::chrono::seconds kFirst{2};
    done_ = last_asked_ = now;
    download_took_ = download_took;
    ask_after_ = kFirst;
}

Lingering::Next Lingering::look(const TorrentStatus& status, TimePoint now) {
    constexpr std::chrono::seconds kLongest{10};
    // The tracker counts us too; connected seeds are counted where there is none.
    peers_done_ = std::max({peers_done_, status.tracker_seeds.value_or(1) - 1, status.seeds});
    SwarmInSight swarm;
    swarm.leechers_connected = status.leechers;
    swarm.awaiting_tracker = has_trackers_ && !tracker_answered_;
    if (tracker_answered_) swarm.leechers_counted = status.tracker_leechers;
    swarm.peers_done = peers_done_;
    if (status.bytes != 0)
        swarm.ratio = static_cast<double>(status.uploaded) / static_cast<double>(status.bytes);
    const LingerRule rule(goals_, duration_cast<milliseconds>(download_took_));
    if (rule.may_leave(duration_cast<milliseconds>(now - done_), swarm)) return Next::kLeave;
    const bool only_the_tracker_sees_some =
        !goals_.any() && status.leechers == 0 && swarm.leechers_counted.value_or(0) > 0;
    if (!only_the_tracker_sees_some && !goals_.peers_done) return Next::kStay;
    if (now - last_asked_ < ask_after_) return Next::kStay;
    last_asked_ = now;
    ask_after_ = std::min(2 * ask_after_, kLongest);
    return Next::kAskTrackers;
}

}  // namespace shoal::client
