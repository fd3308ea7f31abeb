#include "client/push/poller.hpp"

#include <sys/epoll.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal::client::push {

Poller::Poller() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
    if (epoll_.get() < 0) throw Error(ExitCode::kFailed, "epoll", std::generic_category().message(errno));
}

void Poller::watch_readable(int descriptor, std::size_t owner) {
    watch(descriptor, EPOLLIN, owner);
}

void Poller::watch_changes(int descriptor, std::size_t owner) {
    watch(descriptor, EPOLLIN | EPOLLOUT | EPOLLET, owner);
}

void Poller::watch(int descriptor, unsigned events, std::size_t owner) {
    epoll_event event{};
    event.events = events;
    event.data.u64 = owner;
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, descriptor, &event) != 0)
        throw Error(ExitCode::kFailed, "epoll", std::generic_category().message(errno));
}

std::vector<std::size_t> Poller::ready() {
    std::array<epoll_event, 256> events{};
    const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
    std::vector<std::size_t> owners;
    for (int i = 0; i < count; ++i)
        owners.push_back(std::size_t{events[static_cast<std::size_t>(i)].data.u64});
    return owners;
}

}  // namespace shoal::client::push
