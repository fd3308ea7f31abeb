#pragma once

#include <atomic>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "common/fetch/http_request.hpp"

namespace shoal::mirror {

/// The API of one tracker. After a request has failed, no pull waits for it until AnswerSharing has reached
/// it again. For any thread.
class TrackerServer {
  public:
    explicit TrackerServer(std::string_view server) : server_(server) {}

    /// @param target  below /api/v1/
    [[nodiscard]] fetch::HttpRequest request(std::string_view method, std::string_view target) const;
    [[nodiscard]] bool is_down() const { return down_; }
    /// These two log a change.
    void set_down(std::string_view why);
    void set_up();

  private:
    const std::string server_;
    std::atomic<bool> down_ = false;
};

/// All hosts ask them in the same order.
using TrackerServers = std::deque<TrackerServer>;

/// Leaves out the trackers without HTTP.
TrackerServers tracker_servers(const std::vector<std::string>& announce_urls);

}  // namespace shoal::mirror
