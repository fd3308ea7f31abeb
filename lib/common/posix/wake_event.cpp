#include "common/posix/wake_event.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <system_error>

namespace shoal {

WakeEvent::WakeEvent() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    if (event_.get() < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
}

void WakeEvent::signal() const noexcept {
    const int saved = errno;  // of the code that a signal's handler interrupts
    const std::uint64_t one = 1;
    [[maybe_unused]] const auto n = ::write(event_.get(), &one, sizeof one);  // full means readable already
    errno = saved;
}

bool WakeEvent::take() const noexcept {
    std::uint64_t count = 0;
    return ::read(event_.get(), &count, sizeof count) == sizeof count;
}

void WakeEvent::wait_for(std::chrono::milliseconds timeout, int other) const {
    pollfd entries[2] = {{event_.get(), POLLIN, 0}, {other, POLLIN, 0}};  // poll(2) skips negative ones
    ::poll(entries, 2, static_cast<int>(timeout.count()));
}

}  // namespace shoal
