#pragma once

#include <chrono>

#include "client/receive/download/linger_rule.hpp"
#include "client/swarm/torrent_status.hpp"

namespace shoal::client {

/// A finished `get` that stays as a seed: counts who still needs it, asks the trackers for the others, and
/// says when it may go (LingerRule).
class Lingering {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    enum class Next { kStay, kAskTrackers, kLeave };

    explicit Lingering(const SeedingGoals& goals) : goals_(goals) {}

    void has_trackers(bool some) { has_trackers_ = some; }
    /// Since every piece is there.
    void tracker_answered() { tracker_answered_ = true; }
    void begin(TimePoint now, TimePoint::duration download_took);
    /// What to do now. A few times a second.
    Next look(const TorrentStatus& status, TimePoint now);

  private:
    SeedingGoals goals_;
    bool has_trackers_ = false;
    bool tracker_answered_ = false;
    TimePoint done_{};
    TimePoint::duration download_took_{};
    int peers_done_ = 0;
    TimePoint last_asked_{};
    std::chrono::seconds ask_after_{0};
};

}  // namespace shoal::client
