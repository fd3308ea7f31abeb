// One thread computes for 20 ms of processor time and then tells another in the way that the argument names.
// Prints the seconds that passed until the other thread knew. Without an argument it lists the ways. Its
// tests are in test_slow_cpu.py.

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <iostream>
#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace {

using Clock = std::chrono::steady_clock;
using Step = std::function<void()>;

/// Reads its processor time with a call before which a thread does not pay.
void compute() {
    rusage used{};
    while (used.ru_utime.tv_usec + used.ru_stime.tv_usec < 20'000) getrusage(RUSAGE_THREAD, &used);
}

/// The time at which `wait` returned. The worker still runs then, so what it pays at its end does not count.
Clock::time_point told_at(const Step& tell, const Step& wait) {
    const std::jthread worker([&] {
        compute();
        tell();
    });
    wait();
    return Clock::now();
}

Clock::time_point by_condition_variable() {
    std::mutex mutex;
    std::condition_variable changed;
    bool done = false;
    return told_at(
        [&] {
            const std::lock_guard lock(mutex);
            done = true;
            changed.notify_one();
        },
        [&] {
            std::unique_lock lock(mutex);
            changed.wait(lock, [&] { return done; });
        });
}

/// As Asio posts to an event loop.
Clock::time_point by_epoll() {
    const int epoll = epoll_create1(EPOLL_CLOEXEC);
    epoll_event added{.events = EPOLLIN, .data = {}};
    epoll_event ready{};
    return told_at([&] { epoll_ctl(epoll, EPOLL_CTL_ADD, eventfd(1, EFD_CLOEXEC), &added); },
                   [&] { epoll_wait(epoll, &ready, 1, -1); });
}

Clock::time_point by_socket() {
    std::array<int, 2> ends{};
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data());
    char byte = 0;
    return told_at([&] { send(ends[0], "x", 1, 0); }, [&] { recv(ends[1], &byte, 1, 0); });
}

/// The worker reads the clock itself.
Clock::time_point by_clock() {
    Clock::time_point seen;
    told_at([&] { seen = Clock::now(); }, [] {});
    return seen;
}

Clock::time_point by_join() {
    std::thread(compute).join();
    return Clock::now();
}

}  // namespace

int main(int argc, char** argv) {
    const std::map<std::string, Clock::time_point (*)()> ways{{"condition-variable", by_condition_variable},
                                                              {"clock", by_clock},
                                                              {"epoll", by_epoll},
                                                              {"socket", by_socket},
                                                              {"join", by_join}};
    if (argc != 2) {
        for (const auto& way : ways) std::cout << way.first << '\n';
        return 0;
    }
    const auto way = ways.find(argv[1]);
    if (way == ways.end()) return 2;
    const auto start = Clock::now();
    std::cout << std::chrono::duration<double>(way->second() - start).count() << '\n';
    return 0;
}
