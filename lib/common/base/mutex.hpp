#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

/// The standard's mutex and condition variable with clang's thread-safety annotations: a build with clang
/// refuses code that touches what a mutex guards without holding it
/// (https://clang.llvm.org/docs/ThreadSafetyAnalysis.html). To other compilers the annotations are nothing.
#if defined(__clang__)
#define SHOAL_THREAD_SAFETY(attribute) __attribute__((attribute))
#else
#define SHOAL_THREAD_SAFETY(attribute)
#endif

/// Of a member: read and written only while that mutex is held.
#define SHOAL_GUARDED_BY(mutex) SHOAL_THREAD_SAFETY(guarded_by(mutex))
/// Of a function: its caller holds that mutex.
#define SHOAL_REQUIRES(mutex) SHOAL_THREAD_SAFETY(requires_capability(mutex))

namespace shoal {

class SHOAL_THREAD_SAFETY(capability("mutex")) Mutex {
  public:
    Mutex() = default;
    Mutex(const Mutex&) = delete;
    Mutex& operator=(const Mutex&) = delete;

  private:
    friend class Lock;
    std::mutex mutex_;
};

/// Holds a mutex until its own end, but for the time between unlock() and lock().
class SHOAL_THREAD_SAFETY(scoped_lockable) Lock {
  public:
    explicit Lock(Mutex& mutex) SHOAL_THREAD_SAFETY(acquire_capability(mutex)) : lock_(mutex.mutex_) {}
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;
    ~Lock() SHOAL_THREAD_SAFETY(release_capability()) = default;

    void lock() SHOAL_THREAD_SAFETY(acquire_capability()) { lock_.lock(); }
    void unlock() SHOAL_THREAD_SAFETY(release_capability()) { lock_.unlock(); }

  private:
    friend class Condition;
    std::unique_lock<std::mutex> lock_;
};

/// Waits in a loop that looks at the condition itself, so that the analysis sees the lock that it needs:
/// `while (jobs_.empty()) added_.wait(lock);`
class Condition {
  public:
    void wait(Lock& lock) { condition_.wait(lock.lock_); }
    /// False at the deadline.
    template <typename Clock, typename Duration>
    bool wait_until(Lock& lock, std::chrono::time_point<Clock, Duration> deadline) {
        return condition_.wait_until(lock.lock_, deadline) == std::cv_status::no_timeout;
    }
    template <typename Rep, typename Period>
    void wait_for(Lock& lock, std::chrono::duration<Rep, Period> timeout) {
        condition_.wait_for(lock.lock_, timeout);
    }
    void notify_one() { condition_.notify_one(); }
    void notify_all() { condition_.notify_all(); }

  private:
    std::condition_variable condition_;
};

}  // namespace shoal
