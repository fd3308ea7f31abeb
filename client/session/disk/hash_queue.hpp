#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <thread>
#include <vector>

#include "client/session/disk/hash_job.hpp"
#include "common/base/mutex.hpp"
#include "common/metrics/histogram.hpp"

namespace shoal::hashing {
class KernelChoice;
}

namespace shoal::client::disk {

/// Threads that hash pieces. They start with the first piece.
///
/// Without SHA instructions, several pieces side by side cost as much as one. A piece therefore waits for a
/// batch of kBatchPieces, but only until that many could have been hashed singly since the last batch began.
/// On a slow link none waits, which matters because the next host waits with it.
class HashQueue {
  public:
    using Finished = std::function<void(std::vector<HashJob>)>;

    /// @param times     counts each piece; must outlive the queue
    /// @param finished  is called on a hashing thread with jobs that are done
    HashQueue(unsigned threads, metrics::Histogram& times, Finished finished);
    HashQueue(const HashQueue&) = delete;
    HashQueue& operator=(const HashQueue&) = delete;
    /// Waits for those being hashed; the ones still in the queue are forgotten.
    ~HashQueue();

    void add(HashJob job);
    /// Takes back what no thread has begun. @param storage  only its pieces; null: all
    std::vector<HashJob> cancel(const Storage* storage);

  private:
    using Clock = std::chrono::steady_clock;
    /// More would not stay in the SegmentCache.
    static constexpr std::size_t kBatchPieces = 4;

    void run();
    /// Jobs for hash_side_by_side; empty: the end.
    std::vector<HashJob> take();
    /// How many of the queue one thread should take.
    [[nodiscard]] std::size_t side_by_side() const SHOAL_REQUIRES(mutex_);

    const unsigned wanted_threads_;
    metrics::Histogram& times_;
    const Finished finished_;
    const hashing::KernelChoice& kernels_;
    Mutex mutex_;
    Condition changed_;
    std::deque<HashJob> jobs_ SHOAL_GUARDED_BY(mutex_);
    Clock::time_point next_batch_ SHOAL_GUARDED_BY(mutex_){};  ///< an incomplete batch waits until then
    bool stopping_ SHOAL_GUARDED_BY(mutex_) = false;
    std::vector<std::thread> threads_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client::disk
