#pragma once

#include <memory>
#include <set>

#include "common/base/mutex.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "common/http/event_channel.hpp"
#include "common/http/message.hpp"

namespace shoal::tracker {

class AccessControl;
class Api;

/// With a fleet file, refuses every HTTP request that has no valid token, before any route sees it. Announces
/// and scrapes do not pass here: AccessControl::admit() checks their keys. Thread-safe.
class FleetGate {
  public:
    FleetGate(fleet::WatchedFleet& fleet, AccessControl& access, const Api& api);

    /// Applies a changed fleet file, and then closes all event streams so that their clients authenticate
    /// again. @param force  see WatchedFleet::refresh()
    void refresh(bool force = false);

    /// If it returns false, it has written the response, which is the same for every path but /healthz.
    [[nodiscard]] bool admits(const http::Request& request, http::Response& response);
    /// Must see the response to every admitted request.
    void track_stream(const http::Response& response);

  private:
    fleet::WatchedFleet& fleet_;
    AccessControl& access_;
    const Api& api_;
    Mutex mutex_;
    std::shared_ptr<const fleet::Fleet> applied_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::shared_ptr<http::EventChannel>> streams_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
