#pragma once

#include <deque>
#include <functional>
#include <thread>
#include <vector>

#include "common/base/mutex.hpp"

namespace shoal::client::disk {

/// Threads that run jobs in the order in which they came. They start when there is work for them.
class JobThreads {
  public:
    /// @param name  of the threads, see name_this_thread()
    JobThreads(const char* name, unsigned most) : name_(name), most_(most) {}
    JobThreads(const JobThreads&) = delete;
    JobThreads& operator=(const JobThreads&) = delete;
    /// Runs what is queued to its end.
    ~JobThreads();

    void add(std::function<void()> job);

  private:
    void run();

    const char* const name_;
    const unsigned most_;
    Mutex mutex_;
    Condition added_;
    std::deque<std::function<void()>> jobs_ SHOAL_GUARDED_BY(mutex_);
    unsigned idle_ SHOAL_GUARDED_BY(mutex_) = 0;
    bool stopping_ SHOAL_GUARDED_BY(mutex_) = false;
    std::vector<std::thread> threads_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client::disk
