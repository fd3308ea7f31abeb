#pragma once

#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include "common/base/mutex.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "common/http/event_channel.hpp"
#include "common/http/message.hpp"
#include "tracker/access/own_token.hpp"

namespace shoal::tracker {

class AccessControl;
class Api;

/// Refuses HTTP requests before any route sees them: with a fleet file all that have no valid token, and
/// otherwise those that Api::admits() does not. Announces and scrapes do not pass here:
/// AccessControl::admit() checks their keys. Thread-safe.
class FleetGate {
  public:
    /// Call refresh() before the first announce. @param token_file  see OwnToken
    FleetGate(fleet::WatchedFleet& fleet, AccessControl& access, const Api& api,
              std::filesystem::path token_file);

    /// Applies a changed fleet file or token, and then closes all event streams so that their clients
    /// authenticate again. @param force  see WatchedFleet::refresh()
    void refresh(bool force = false);

    /// See fleet::tracker_identity(). Null without a fleet.
    [[nodiscard]] std::shared_ptr<const std::string> tls_identity();

    /// If it returns false, it has written the response, which tells nothing about the content.
    [[nodiscard]] bool admits(const http::Request& request, http::Response& response);
    /// Must see the response to every admitted request.
    void track_stream(const http::Response& response);

  private:
    fleet::WatchedFleet& fleet_;
    AccessControl& access_;
    const Api& api_;
    Mutex mutex_;
    OwnToken own_token_ SHOAL_GUARDED_BY(mutex_);
    std::shared_ptr<const fleet::Fleet> applied_ SHOAL_GUARDED_BY(mutex_);
    std::shared_ptr<const std::string> identity_ SHOAL_GUARDED_BY(mutex_);  ///< made when it is first needed
    std::set<std::shared_ptr<http::EventChannel>> streams_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
