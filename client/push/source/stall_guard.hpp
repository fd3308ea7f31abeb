#pragma once

#include <chrono>
#include <csignal>
#include <string>
#include <thread>

#include "client/output/report.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::client::push {

/// After so long without an answer, a source counts as stalled.
inline constexpr std::chrono::seconds kStalledAfter{10};

std::string stall_warning(const std::string& source, std::chrono::milliseconds duration);

/// Watches a step outside the event loop that waits for the source's file system. While this object lives, a
/// stall is reported, and a stop request ends the process with kInterrupted if the step does not end by
/// itself.
class StallGuard {
  public:
    StallGuard(std::string source, const Job& job);
    StallGuard(const StallGuard&) = delete;
    StallGuard& operator=(const StallGuard&) = delete;
    ~StallGuard();

  private:
    void watch(const std::string& source, const Job& job) const;

    sigset_t previous_mask_{};
    WakeEvent ended_;
    std::thread thread_;
};

}  // namespace shoal::client::push
