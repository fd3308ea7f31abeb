#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/shared/redis_connection.hpp"
#include "tracker/store/lease_table.hpp"

namespace shoal::tracker {

/// Leases that Redis grants for several trackers.
///
/// The callers also answer announces, so a thread talks to Redis and they answer from its last replies. Only
/// a request for a lease without a known holder waits, briefly. If Redis is slower, that request is refused
/// and the caller's next one finds the result. While Redis is unavailable, this tracker decides alone.
class RedisLeases final : public Leases {
  public:
    /// Starts the thread, which connects when the first lease is requested.
    explicit RedisLeases(RedisAddress address);
    ~RedisLeases() override;

    bool acquire(const LeaseKey& key, const std::string& holder, Time now) override;
    void release(const LeaseKey& key, const std::string& holder) override;

  private:
    enum class Action { kAcquire, kRelease };
    struct Request {
        Action action;
        LeaseKey key;
        std::string holder;
        Time queued = std::chrono::steady_clock::now();
    };
    using Batch = std::vector<Request>;

    /// Returns whether Redis is available.
    bool submit(Request request, bool wait);
    void run();
    /// Waits for requests, and returns the first ones that have the same action; none when stopping.
    Batch next_batch();
    /// Connects if necessary. Throws RedisFailure.
    void send(const Batch& batch);
    void apply(const Batch& batch);
    /// Takes the free leases that are requested, and returns the holder for each request; empty: none.
    std::vector<std::string> claim(const Batch& batch);

    const RedisAddress address_;
    LeaseTable known_;
    std::unique_ptr<RedisConnection> connection_;  ///< used by the thread only
    Mutex mutex_;
    Condition changed_;
    std::deque<Request> queue_ SHOAL_GUARDED_BY(mutex_);  ///< includes the batch that is being sent
    std::uint64_t finished_ SHOAL_GUARDED_BY(mutex_) = 0;
    bool available_ SHOAL_GUARDED_BY(mutex_) = true;
    bool stopping_ SHOAL_GUARDED_BY(mutex_) = false;
    std::thread thread_;
};

}  // namespace shoal::tracker
