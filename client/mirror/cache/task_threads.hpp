#pragma once

#include <functional>
#include <future>
#include <list>

#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// Runs each task on its own thread. For any thread.
class TaskThreads {
  public:
    /// Throws std::system_error if no thread can be started.
    /// @param name  of the thread
    void start(const char* name, std::function<void()> task);
    [[nodiscard]] std::size_t running();
    /// Waits for all tasks, as the destructor does.
    void join();

  private:
    Mutex mutex_;
    std::list<std::future<void>> tasks_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
