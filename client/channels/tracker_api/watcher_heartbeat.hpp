#pragma once

#include <string>
#include <thread>

#include "client/channels/tracker_api/channel_trackers.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// Reports a watcher's state to the trackers. It has its own thread, so that a watcher that hashes for
/// minutes does not seem dead, and an unreachable tracker does not delay a release.
class WatcherHeartbeat {
  public:
    WatcherHeartbeat(channel::Root root, const FleetAccess& fleet, const std::string& token,
                     std::string directory);
    WatcherHeartbeat(const WatcherHeartbeat&) = delete;
    WatcherHeartbeat& operator=(const WatcherHeartbeat&) = delete;
    /// Without report_stop(), the trackers will show the watcher as silent.
    ~WatcherHeartbeat() { join(); }

    /// A change is sent at once. @param problem  empty: none
    void set_problem(const std::string& problem);
    void report_stop() {
        join();
        send({}, true);
    }
    /// Throws OtherWatcher if a tracker has refused a heartbeat.
    /// @param asks  first sends one, unless a tracker has accepted the last
    void require_sole(bool asks);

  private:
    void send(const std::string& problem, bool stopped);
    void run();
    void join();

    channel::Root root_;
    ChannelTrackers trackers_;
    const std::string directory_;
    Mutex mutex_;
    bool accepted_ SHOAL_GUARDED_BY(mutex_) = false;
    std::optional<OtherWatcher> refusal_ SHOAL_GUARDED_BY(mutex_);
    Condition changed_;
    std::string problem_ SHOAL_GUARDED_BY(mutex_);
    bool ending_ SHOAL_GUARDED_BY(mutex_) = false;
    std::thread thread_;
};

}  // namespace shoal::client
