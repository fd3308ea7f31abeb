#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <optional>
#include <thread>
#include <utility>

#include "common/posix/wake_event.hpp"

namespace shoal {

/// Computes one result beside an event loop. The destructor waits for the work.
template <typename Result>
class BackgroundTask {
  public:
    /// Does nothing if it was started before. `wake` is signalled when take() has the result.
    void start(std::function<Result()> work, const WakeEvent& wake) {
        if (thread_.joinable()) return;
        std::packaged_task<Result()> task(std::move(work));
        result_ = task.get_future();
        thread_ = std::jthread([task = std::move(task), &wake]() mutable {
            task();
            wake.signal();
        });
    }

    /// Returns the result once, or throws what the work threw. It does not wait.
    std::optional<Result> take() {
        if (!result_.valid() || result_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
            return std::nullopt;
        return result_.get();
    }

  private:
    std::future<Result> result_;
    std::jthread thread_;
};

}  // namespace shoal
