#include "client/channels/tracker_api/watcher_heartbeat.hpp"

#include <utility>

namespace shoal::client {

// The watcher's own requests already warn about a tracker that is unreachable or refuses the token.
WatcherHeartbeat::WatcherHeartbeat(channel::Root root, const FleetAccess& fleet, const std::string& token,
                                   std::string directory)
    : root_(std::move(root)),
      trackers_(root_, fleet, token, [](const std::string&) {}),
      directory_(std::move(directory)),
      thread_([this] { run(); }) {}

void WatcherHeartbeat::set_problem(const std::string& problem) {
    const Lock lock(mutex_);
    if (problem == problem_) return;
    problem_ = problem;
    changed_.notify_one();
}

void WatcherHeartbeat::send(const std::string& problem, bool stopped) try {
    const bool accepted = trackers_.report_watcher(directory_, problem, stopped);
    const Lock lock(mutex_);
    accepted_ = accepted;
} catch (const OtherWatcher& refusal) {
    const Lock lock(mutex_);
    refusal_ = refusal;
}

void WatcherHeartbeat::require_sole(bool asks) {
    Lock lock(mutex_);
    if (asks && !accepted_) {
        const std::string problem = problem_;
        lock.unlock();
        send(problem, false);
        lock.lock();
    }
    if (refusal_) throw OtherWatcher(*refusal_);
}

void WatcherHeartbeat::run() {
    Lock lock(mutex_);
    while (!ending_) {
        const std::string sent = problem_;
        const auto next = std::chrono::steady_clock::now() + kWatcherInterval;
        lock.unlock();
        send(sent, false);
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
