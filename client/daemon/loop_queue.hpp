#pragma once

#include <deque>
#include <exception>
#include <functional>

#include "common/base/mutex.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::daemon {

/// Work that other threads hand to the daemon's one thread, and wait for.
class LoopQueue {
  public:
    LoopQueue() = default;
    LoopQueue(const LoopQueue&) = delete;
    LoopQueue& operator=(const LoopQueue&) = delete;

    /// From any thread: returns when the loop has done it; false where the loop has ended before that. What
    /// `work` throws is thrown here, and does not reach the loop.
    bool run(const std::function<void()>& work);
    /// Readable while work waits.
    [[nodiscard]] int file_descriptor() const { return event_.file_descriptor(); }
    /// On the loop's thread: does what waits. `before_answers` is called once, when all of it is done, and
    /// before anybody hears so; not where nothing waits.
    void drain(const std::function<void()>& before_answers = {});
    /// On the loop's thread, when it ends: nothing is taken any more.
    void close();

  private:
    struct Task {
        const std::function<void()>* work = nullptr;
        bool over = false;
        bool done = false;
        std::exception_ptr failure;
    };
    void tell(const std::deque<Task*>& tasks, bool done);

    WakeEvent event_;
    Mutex mutex_;
    Condition changed_;
    std::deque<Task*> waiting_ SHOAL_GUARDED_BY(mutex_);
    bool closed_ SHOAL_GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::daemon
