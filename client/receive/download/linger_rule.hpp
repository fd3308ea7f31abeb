#pragma once

#include <chrono>
#include <optional>

#include "client/swarm/torrent_status.hpp"

namespace shoal::client {

/// What the user asked for, instead of the rule below. The first goal that is reached ends the seeding.
struct SeedingGoals {
    std::optional<std::chrono::milliseconds> seed_for;  ///< 0: leave at once
    std::optional<double> ratio;                        ///< bytes sent / bytes of content
    std::optional<int> peers_done;                      ///< other peers that have everything

    [[nodiscard]] bool any() const { return seed_for || ratio || peers_done; }
};

/// When a finished `get` may leave the swarm. A swarm whose hosts leave at once starves the last ones, so
/// without a goal it stays while somebody needs it: at most as long as its own download took, and that at
/// least 10 s.
class LingerRule {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    enum class Action { kStay, kAnnounce, kLeave };

    explicit LingerRule(const SeedingGoals& goals) : goals_(goals) {}

    /// Call it for each answer since the last piece arrived, also before begin().
    void on_tracker_answered() { tracker_answered_ = true; }
    void begin(TimePoint now, TimePoint::duration download_took, bool has_trackers);
    /// Call it a few times a second.
    Action poll(const TorrentStatus& status, TimePoint now);

  private:
    [[nodiscard]] bool may_leave(const TorrentStatus& status, TimePoint::duration since_done) const;
    [[nodiscard]] bool tracker_sees_leechers(const TorrentStatus& status) const {
        return tracker_answered_ && status.tracker_leechers.value_or(0) > 0;
    }

    SeedingGoals goals_;
    TimePoint begun_{};
    TimePoint::duration download_took_{};
    bool has_trackers_ = false;
    bool tracker_answered_ = false;
    int peers_done_ = 0;  ///< the most that were ever counted
    TimePoint last_announce_{};
    /// It begins short, because the hosts of a swarm finish together, and doubles with each announce.
    std::chrono::seconds announce_after_{2};
};

}  // namespace shoal::client
