#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <vector>

#include "client/swarm/torrent_activity.hpp"

namespace shoal::client {

/// Torrents whose piece layers (BEP 52) are on their way. libtorrent says nothing when the last one has come,
/// and asking copies the metadata: so each is asked more and more rarely where nobody sends them.
class LayerWaits {
  public:
    using Clock = std::chrono::steady_clock;

    void add(TorrentId torrent, Clock::time_point now);
    void remove(TorrentId torrent) { waits_.erase(torrent); }
    /// Zero: one is due; the longest time that there is where none waits.
    [[nodiscard]] std::chrono::milliseconds left(Clock::time_point now) const;
    /// @param has_come  asked of each that is due; those for which it is true wait no longer
    void poll(Clock::time_point now, const std::function<bool(TorrentId)>& has_come);

  private:
    struct Wait {
        Clock::time_point due;
        std::chrono::milliseconds pause;
    };
    std::map<TorrentId, Wait> waits_;
};

}  // namespace shoal::client
