#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "channel/package_torrent.hpp"
#include "common/base/mutex.hpp"
#include "tracker/channels/channel_view.hpp"

namespace shoal::tracker {

/// Decides which followers get a release's package from the tracker, and which from each other. The first
/// four get it and seed it. Followers whose peers do not deliver get it in further rounds, each of which is
/// twice as large as the one before. Times are Unix seconds. Thread-safe.
class PackageHandout {
  public:
    struct Request {
        bool with_index = true;
        bool stalled = false;
    };
    struct Answer {
        /// Null: the follower downloads `torrent`. The response must hold it until it has been sent.
        std::shared_ptr<const std::string> package{};
        std::optional<channel::PackageTorrent> torrent{};
        /// The torrents that the tracker must accept announces for. With `package`, the follower seeds them.
        std::vector<channel::PackageTorrent> swarms{};
    };

    /// @param count_hosts  returns the number of the channel's followers
    Answer answer(const KeptRelease& release, const Request& request, std::int64_t now,
                  const std::function<std::size_t()>& count_hosts);
    /// Forgets the releases that nobody has been sent for a while, whose seeds are about to leave.
    void expire(std::int64_t now);

  private:
    struct Handout {
        channel::PackageTorrent whole;
        channel::PackageTorrent without_index;
        std::size_t round_size = 0;
        std::vector<std::weak_ptr<const std::string>> responses{};  ///< of this round
        std::int64_t granted_at = 0;
        std::int64_t active_at = 0;  ///< when a response was last begun, or none had ended yet

        void note_activity(std::int64_t now);
        bool admits(bool stalled, std::int64_t now);
    };

    Mutex mutex_;
    std::map<channel::Sha256, Handout> handouts_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
