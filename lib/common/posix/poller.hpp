#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "common/posix/file_descriptor.hpp"

namespace shoal {

/// Combines many descriptors into one, and tells which of their owners have work (epoll(7)). A descriptor
/// leaves the set when it is closed. Throws std::system_error.
class Poller {
  public:
    enum class Trigger {
        kReadable,  ///< as long as the descriptor is readable
        kChange     ///< once each time that it becomes readable or writable
    };

    Poller();

    /// Readable while ready() would return something.
    [[nodiscard]] int file_descriptor() const { return epoll_.get(); }
    /// Ignores a negative descriptor, as poll(2) does.
    void add(int descriptor, std::size_t owner = 0, Trigger trigger = Trigger::kReadable);
    /// Waits for work, a signal or the timeout. An owner may appear several times.
    std::vector<std::size_t> ready(std::chrono::milliseconds timeout = {});

  private:
    FileDescriptor epoll_;
};

}  // namespace shoal
