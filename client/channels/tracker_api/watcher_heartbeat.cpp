#include "client/channels/tracker_api/watcher_heartbeat.hpp"

#include <utility>

namespace shoal::client {

// The watcher's own requests already warn about a tracker that is unreachable or refuses the token.
WatcherHeartbeat::WatcherHeartbeat(channel::Root root, const FleetAccess& fleet, const std::string& token)
    : root_(std::move(root)),
      trackers_(root_, fleet, token, [](const std::string&) {}),
      thread_([this] { run(); }) {}

void WatcherHeartbeat::set_problem(const std::string& problem) {
    const Lock lock(mutex_);
    if (problem == problem_) return;
    problem_ = problem;
    changed_.notify_one();
}

void WatcherHeartbeat::report_stop() {
    join();
    trackers_.report_watcher({}, true);
}

void WatcherHeartbeat::run() {
    Lock lock(mutex_);
    while (!ending_) {
        const std::string sent = problem_;
        const auto next = std::chrono::steady_clock::now() + kWatcherInterval;
        lock.unlock();
        trackers_.report_watcher(sent, false);
        lock.lock();
        while (!ending_ && problem_ == sent)
            if (!changed_.wait_until(lock, next)) break;
    }
}

void WatcherHeartbeat::join() {
    {
        const Lock lock(mutex_);
        ending_ = true;
    }
    changed_.notify_one();
    if (thread_.joinable()) thread_.join();
}

}  // namespace shoal::client
