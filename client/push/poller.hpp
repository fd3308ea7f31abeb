#pragma once

#include <cstddef>
#include <vector>

#include "common/posix/file_descriptor.hpp"

namespace shoal::client::push {

/// Combines many descriptors into one, and tells which of their owners have work (epoll(7)). A descriptor
/// leaves the set when it is closed. Throws Error (kFailed).
class Poller {
  public:
    Poller();

    /// Readable while ready() would return something.
    [[nodiscard]] int file_descriptor() const { return epoll_.get(); }
    /// Reports `owner` as long as the descriptor is readable.
    void watch_readable(int descriptor, std::size_t owner);
    /// Reports `owner` each time that the descriptor becomes readable or writable.
    void watch_changes(int descriptor, std::size_t owner);
    /// Does not wait. An owner may appear several times.
    std::vector<std::size_t> ready();

  private:
    void watch(int descriptor, unsigned events, std::size_t owner);

    FileDescriptor epoll_;
};

}  // namespace shoal::client::push
