#pragma once

#include <sys/epoll.h>

#include <cerrno>
#include <system_error>

#include "common/posix/file_descriptor.hpp"

namespace shoal::daemon {

/// Several file descriptors as one, which is readable while one of them is. One that is closed leaves by
/// itself.
class WakeSet {
  public:
    /// Throws std::system_error where the process has no descriptor left; so does add().
    WakeSet() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
        if (epoll_.get() < 0) throw std::system_error(errno, std::generic_category(), "epoll_create1");
    }

    /// @param fd  -1: none
    void add(int fd) const {
        epoll_event event{};
        event.events = EPOLLIN;
        event.data.fd = fd;
        if (fd >= 0 && ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0)
            throw std::system_error(errno, std::generic_category(), "epoll_ctl");
    }
    [[nodiscard]] int file_descriptor() const { return epoll_.get(); }

  private:
    FileDescriptor epoll_;
};

}  // namespace shoal::daemon
