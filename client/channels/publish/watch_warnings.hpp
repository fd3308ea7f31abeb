#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>

namespace shoal::client {

/// Reports the warnings and failures of a watcher, each at most once an hour.
class WatchWarnings {
  public:
    using Clock = std::chrono::steady_clock;

    /// @param stopping  whether a stop was requested, after which failures are expected
    WatchWarnings(std::function<void(const std::string&)> show, std::function<bool()> stopping)
        : show_(std::move(show)), stopping_(std::move(stopping)) {}

    void operator()(const std::string& text, Clock::time_point now = Clock::now());
    /// Runs a step that will be retried, and returns why it failed, or an empty string. It passes an Error
    /// with kUsage on, because no retry can succeed.
    std::string attempt(const std::function<void()>& step);

  private:
    std::function<void(const std::string&)> show_;
    std::function<bool()> stopping_;
    std::map<std::string, Clock::time_point> shown_;  ///< with the time from which it is shown again
};

}  // namespace shoal::client
