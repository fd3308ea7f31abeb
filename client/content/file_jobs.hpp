#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <optional>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/posix/thread_pool.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::client {

/// Work on files that would keep its owner waiting, on a thread of its own: one job after the other, as a
/// disk works best. Called from one thread.
class FileJobs {
  public:
    struct Ended {
        std::int64_t id = 0;
        std::exception_ptr failure;  ///< none: it was done
    };
    /// A long job asks now and then whether it is to end.
    using Stopped = std::function<bool()>;

    /// Stops the one that runs, and forgets the others.
    ~FileJobs();

    /// @param id  the caller's, for take() and cancel()
    void start(std::int64_t id, std::function<void(const Stopped&)> work);
    /// Returns when nothing is done for it any more, milliseconds later. take() does not tell of it then.
    void cancel(std::int64_t id);
    /// Readable when some have ended.
    [[nodiscard]] int file_descriptor() const { return event_.file_descriptor(); }
    /// What ended since the last call. Does not wait.
    std::vector<Ended> take();

  private:
    struct Job {
        std::int64_t id = 0;
        std::function<void(const Stopped&)> work;
    };
    void run_next();

    WakeEvent event_;
    Mutex mutex_;
    Condition changed_;
    std::deque<Job> waiting_ SHOAL_GUARDED_BY(mutex_);
    std::optional<std::int64_t> running_ SHOAL_GUARDED_BY(mutex_);
    std::vector<Ended> ended_ SHOAL_GUARDED_BY(mutex_);
    std::atomic<bool> abandon_ = false;  ///< the running one
    bool stop_ SHOAL_GUARDED_BY(mutex_) = false;
    ThreadPool thread_{1};  ///< last, so that it ends before the members that it uses
};

}  // namespace shoal::client
