#pragma once

#include <chrono>
#include <fstream>
#include <string>
#include <utility>

namespace shoal::client::push {

/// Lets another thread notice that the main thread is blocked by a file system.
class DiskWait {
  public:
    /// Returns whether the main thread has been in one uninterruptible sleep for some seconds.
    bool poll(std::chrono::steady_clock::time_point now) {
        std::ifstream status("/proc/self/status");
        bool blocked = false;
        for (std::string line; std::getline(status, line);) {
            if (line.starts_with("State:\tD")) blocked = true;
            if (line.starts_with("voluntary_ctxt_switches:") && std::exchange(switches_, line) != line)
                since_ = now;
        }
        if (!blocked) since_ = now;
        return now - since_ >= std::chrono::seconds(3);
    }

  private:
    std::string switches_;
    std::chrono::steady_clock::time_point since_{};
};

}  // namespace shoal::client::push
