#pragma once

#include <optional>
#include <string>

#include "client/content/content_watch.hpp"
#include "client/receive/download/download_claim.hpp"
#include "client/receive/download/lingering.hpp"
#include "client/swarm/swarm.hpp"

namespace shoal::client {

/// The last stage of a download. It serves the content from the destination until Lingering lets it leave,
/// and throws Error (kMismatch) if the content changes meanwhile.
class SeedAfterDownload {
  public:
    using TimePoint = Lingering::TimePoint;

    SeedAfterDownload(Swarm& swarm, DownloadClaim& claim) : swarm_(swarm), claim_(claim) {}

    /// Call it for each answer since the last piece arrived, also before begin().
    void on_tracker_answered() { lingering_.tracker_answered(); }
    /// @param torrent  is in the swarm, and has all wanted pieces
    void begin(TorrentId torrent, TimePoint now, TimePoint::duration download_took);
    /// These two return whether the seeding goes on. Call poll() a few times a second.
    bool poll(const TorrentStatus& status, TimePoint now);
    bool on_failed(const TorrentFailed& failure, TimePoint now);

  private:
    /// Hashes the content again, because it shows this sign of a change.
    void verify(const std::string& sign);

    Swarm& swarm_;
    DownloadClaim& claim_;
    TorrentId torrent_ = 0;
    Lingering lingering_{claim_.options().goals};
    std::optional<ContentWatch> watch_;
    std::optional<TimePoint> first_retry_;
};

}  // namespace shoal::client
