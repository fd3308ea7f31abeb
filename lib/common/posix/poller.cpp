#include "common/posix/poller.hpp"

#include <sys/epoll.h>

#include <array>
#include <cerrno>
#include <system_error>

namespace shoal {

Poller::Poller() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
    if (epoll_.get() < 0) throw std::system_error(errno, std::generic_category(), "epoll");
}

void Poller::add(int descriptor, std::size_t owner, Trigger trigger) {
    epoll_event event{};
    event.events = EPOLLIN;
    if (trigger == Trigger::kChange) event.events |= EPOLLOUT | EPOLLET;
    event.data.u64 = owner;
    if (descriptor >= 0 && ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, descriptor, &event) != 0)
        throw std::system_error(errno, std::generic_category(), "epoll");
}

std::vector<std::size_t> Poller::ready(std::chrono::milliseconds timeout) {
    std::array<epoll_event, 256> events{};
    const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()),
                                   static_cast<int>(timeout.count()));
    std::vector<std::size_t> owners;
    for (int i = 0; i < count; ++i)
        owners.push_back(std::size_t{events[static_cast<std::size_t>(i)].data.u64});
    return owners;
}

}  // namespace shoal
