#pragma once

#include <atomic>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "common/fetch/tracker_api.hpp"

namespace shoal::mirror {

/// The API of one tracker. After a request has failed, no pull waits for it until AnswerSharing has reached
/// it again. For any thread.
class TrackerServer {
  public:
    explicit TrackerServer(const std::string& announce_url)
        : api_{.tracker = announce_url, .timeout = std::chrono::seconds(3)} {}

    /// Its requests have no token: the caller adds the current one as it sends them.
    [[nodiscard]] const fetch::TrackerApi& api() const { return api_; }
    [[nodiscard]] bool is_down() const { return down_; }
    /// These two log a change.
    void set_down(std::string_view why);
    void set_up();

  private:
    const fetch::TrackerApi api_;
    std::atomic<bool> down_ = false;
};

/// All hosts ask them in the same order.
using TrackerServers = std::deque<TrackerServer>;

/// Leaves out the trackers without HTTP.
TrackerServers tracker_servers(const std::vector<std::string>& announce_urls);

}  // namespace shoal::mirror
