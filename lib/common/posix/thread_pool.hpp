#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <future>
#include <limits>
#include <list>

#include "common/base/mutex.hpp"

namespace shoal {

/// Threads that start on demand and take jobs from a queue in order. Any thread may call it.
class ThreadPool {
  public:
    /// No job waits for another one, and a thread ends when the queue is empty.
    static constexpr std::size_t kUnlimited = std::numeric_limits<std::size_t>::max();

    /// @param name  for name_this_thread(); without one, a thread keeps the name of the one that started it
    /// @param linger  with kUnlimited: how long a thread waits for another job
    explicit ThreadPool(std::size_t max_threads, const char* name = nullptr, std::chrono::seconds linger = {})
        : max_threads_(max_threads), name_(name), linger_(linger) {}
    ~ThreadPool() { join(); }

    /// The job must not throw. It is destroyed on its thread, without the pool's lock. Throws
    /// std::system_error if a thread cannot be started; only a pool with a limit keeps the job then.
    void add(std::function<void()> job);
    /// Waits until all jobs, including the queued ones, are done and all threads have ended.
    void join();
    [[nodiscard]] std::size_t thread_count();

  private:
    void start_thread() SHOAL_REQUIRES(mutex_);
    void run() noexcept;

    const std::size_t max_threads_;
    const char* const name_;
    const std::chrono::seconds linger_;
    Mutex mutex_;
    Condition added_;
    Condition ended_;
    std::deque<std::function<void()>> jobs_ SHOAL_GUARDED_BY(mutex_);
    std::size_t alive_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::size_t idle_ SHOAL_GUARDED_BY(mutex_) = 0;
    bool joining_ SHOAL_GUARDED_BY(mutex_) = false;
    std::list<std::future<void>> threads_ SHOAL_GUARDED_BY(mutex_);  ///< erasing one joins its thread
};

}  // namespace shoal
