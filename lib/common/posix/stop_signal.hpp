#pragma once

#include <chrono>

#include "common/posix/wake_event.hpp"

namespace shoal {

/// Turns SIGINT and SIGTERM into a flag that loops can poll or wait on. The first signal asks for a clean
/// stop; another one, at least a second later, ends the process at once, for a user who will not wait. One
/// object a process, made at the start of a command before it starts threads.
class StopSignal {
  public:
    StopSignal();
    StopSignal(const StopSignal&) = delete;
    StopSignal& operator=(const StopSignal&) = delete;
    ~StopSignal();

    [[nodiscard]] bool requested() const;
    /// Returns at once where a stop is or becomes requested; true then.
    bool wait_for(std::chrono::milliseconds timeout) const;
    /// Readable once a stop was requested; for event loops.
    [[nodiscard]] int file_descriptor() const { return event_.file_descriptor(); }
    /// As if the signal had come: how tests and other threads ask for the stop.
    void request();

  private:
    WakeEvent event_;
};

}  // namespace shoal
