#pragma once

#include <filesystem>
#include <utility>
#include <vector>

#include "client/daemon/torrents/join_queue.hpp"
#include "client/daemon/torrents/torrent_views.hpp"

namespace shoal::daemon {

/// Something that hooks are run for.
struct TorrentNotice {
    enum class Kind { kDone, kError } kind = Kind::kDone;
    TorrentView torrent;
    std::filesystem::path content;
};

/// Stops torrents that fail, and collects the notices of failed and completed torrents for the hooks.
class TorrentOutcomes {
  public:
    TorrentOutcomes(JoinQueue& queue, client::Swarm& swarm, const TorrentViews& views)
        : queue_(queue), swarm_(swarm), views_(views) {}

    /// Stops the torrent with this error, unless it has one already.
    /// @param missing_space  see TorrentView
    void fail(Torrent& torrent, TroubleReason reason, const std::string& text,
              std::uint64_t missing_space = 0);
    /// Runs `step`. An exception from it stops this torrent and no other.
    void guarded(Torrent& torrent, const std::function<void()>& step);
    /// Returns guarded() as a function.
    TorrentGuard guard();
    void notify(TorrentNotice::Kind kind, const Torrent& torrent);
    std::vector<TorrentNotice> take_notices() { return std::exchange(notices_, {}); }

  private:
    JoinQueue& queue_;
    client::Swarm& swarm_;
    const TorrentViews& views_;
    std::vector<TorrentNotice> notices_;
};

}  // namespace shoal::daemon
