#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "client/content/background_check.hpp"
#include "client/receive/download/download_claim.hpp"
#include "client/swarm/swarm.hpp"

namespace shoal::client {

/// The last stage of a download. It serves the content from the destination until the LingerRule lets it
/// leave, and throws Error (kMismatch) if the content changes meanwhile.
class SeedAfterDownload {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;

    SeedAfterDownload(Swarm& swarm, DownloadClaim& claim) : swarm_(swarm), claim_(claim) {}

    /// Call it for each answer since the last piece arrived, also before begin().
    void on_tracker_answered() { tracker_answered_ = true; }
    /// @param torrent  is in the swarm, and has all wanted pieces
    void begin(TorrentId torrent, TimePoint now, TimePoint::duration download_took);
    /// These two return whether the seeding goes on. Call poll() a few times a second.
    bool poll(const TorrentStatus& status, TimePoint now);
    bool on_failed(const TorrentFailed& failure, TimePoint now);

  private:
    [[nodiscard]] SwarmInSight count_peers(const TorrentStatus& status);
    /// Hashes the content again, because it shows this sign of a change.
    void verify(const std::string& sign);
    void poll_check();

    Swarm& swarm_;
    DownloadClaim& claim_;
    TorrentId torrent_ = 0;
    TimePoint begun_{};
    TimePoint::duration download_took_{};
    bool tracker_answered_ = false;
    int peers_done_ = 0;  ///< the most that were ever counted
    TimePoint last_announce_{};
    /// It begins short, because the hosts of a swarm finish together, and doubles with each announce.
    std::chrono::seconds announce_after_{2};
    std::optional<ContentWatch> watch_;
    std::optional<BackgroundCheck> check_;
    std::string change_;  ///< the reason for that check
    std::optional<TimePoint> first_retry_;
};

}  // namespace shoal::client
