#pragma once

#include <chrono>

#include "common/posix/file_descriptor.hpp"

namespace shoal {

/// Wakes a thread that waits for file descriptors with poll(2) or the like (eventfd(2)).
class WakeEvent {
  public:
    /// Throws std::system_error where the process has no descriptor left.
    WakeEvent();

    /// Readable from signal() to take().
    [[nodiscard]] int file_descriptor() const { return event_.get(); }
    /// From any thread, and from a signal's handler. Several before one take() count as one.
    void signal() const noexcept;
    /// Whether there was a signal since the last call. Does not wait.
    bool take() const noexcept;
    /// Returns when there is a signal, or when `other` is readable too, after `timeout` at the latest.
    /// @param other  a file descriptor; -1: none
    void wait_for(std::chrono::milliseconds timeout, int other = -1) const;

  private:
    FileDescriptor event_;
};

}  // namespace shoal
