#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "client/mirror/answers/answer_store.hpp"
#include "client/mirror/cache/tracker_servers.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::mirror {

/// Keeps every tracker supplied with this host's shared answers, also after the tracker has restarted, and
/// reads those of other hosts. For any thread.
class AnswerSharing {
  public:
    /// All arguments outlive this object.
    AnswerSharing(AnswerStore& store, TrackerServers& trackers, const fetch::Authorize& authorize)
        : store_(store), trackers_(trackers), authorize_(authorize) {}
    ~AnswerSharing() { stop(); }

    /// Starts a thread for each tracker.
    void start();
    void stop();
    /// The store has a new answer.
    void notify();

    /// Returns the newest answer that a tracker has.
    std::optional<StoredAnswer> get(const std::string& key);
    /// The same, but if there is none, only one host gets nothing at once. The others wait a few seconds for
    /// that host's answer.
    std::optional<StoredAnswer> await(const std::string& key);

  private:
    /// What one tracker has been offered.
    struct Progress {
        fetch::HttpConnection connection;
        std::string instance;
        std::int64_t cursor = 0;
    };

    /// Returns nothing unless the status is 200. Records whether the tracker is down.
    std::optional<fetch::HttpAnswer> ask(TrackerServer& tracker, fetch::HttpRequest request,
                                         fetch::HttpConnection& connection);
    void supply(TrackerServer& tracker);
    /// Returns whether there may be more to offer.
    bool offer_changes(TrackerServer& tracker, Progress& progress);

    AnswerStore& store_;
    TrackerServers& trackers_;
    const fetch::Authorize& authorize_;
    std::atomic<bool> stopping_ = false;
    Mutex mutex_;
    Condition changed_;
    std::uint64_t changes_ SHOAL_GUARDED_BY(mutex_) = 0;
    ThreadPool threads_{ThreadPool::kUnlimited};
};

}  // namespace shoal::mirror
