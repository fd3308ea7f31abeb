#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "client/receive/download/download_types.hpp"
#include "client/receive/download/tracker_health.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/slow_reason.hpp"
#include "client/swarm/steady_rate.hpp"
#include "common/base/rate_meter.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

/// How one `get` gets on: its rates, what sets its pace, and since when nothing has arrived.
class DownloadHealth {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    using Duration = TimePoint::duration;

    void begin(TimePoint now) { started_ = progressed_ = now; }
    /// Until now there was no content to wait for.
    void content_begins(TimePoint now) { progressed_ = now; }
    /// Pieces may have been lost, and count as progress when they arrive again.
    void count_from(const TorrentStatus& status) { most_bytes_ = status.bytes_have; }

    [[nodiscard]] TrackerHealth& trackers() { return trackers_; }
    /// @return what to warn of
    std::string piece_rejected(const PieceRejected& rejected);

    /// A few times a second, before the two below.
    void look(const TorrentStatus& status, TimePoint now);
    /// Since content arrived that was never there before.
    [[nodiscard]] Duration without_progress(TimePoint now) const { return now - progressed_; }
    /// Once a second. Without DownloadProgress::stalled, which others know more of.
    /// @param done  the content is complete
    DownloadProgress measure(const TorrentStatus& status, bool done, TimePoint now);
    /// At this moment, also where the measured rate is still fading out.
    [[nodiscard]] std::string why_nothing_arrives(const TorrentStatus& status) const;

  private:
    [[nodiscard]] SlowFacts facts(const TorrentStatus& status) const;

    TimePoint started_{};
    TimePoint progressed_{};
    std::uint64_t most_bytes_ = 0;  ///< that were ever there
    TrackerHealth trackers_;
    std::set<Endpoint> damaging_;  ///< peers that sent damaged pieces
    std::string damage_;           ///< the last of that, in words
    RateMeter down_;
    RateMeter up_;
    SteadyRate steady_down_;
};

}  // namespace shoal::client
