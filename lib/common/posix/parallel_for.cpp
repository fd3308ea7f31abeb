#include "common/posix/parallel_for.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <future>
#include <vector>

namespace shoal {

void parallel_for(std::size_t count, std::size_t threads,
                  const std::function<void(std::size_t index, std::size_t thread)>& work) {
    std::atomic<std::size_t> next = 0;
    std::atomic<bool> failed = false;
    std::exception_ptr failure;
    const auto run = [&](std::size_t thread) {
        try {
            for (std::size_t index = next++; index < count && !failed; index = next++) work(index, thread);
        } catch (...) {
            if (!failed.exchange(true)) failure = std::current_exception();
        }
    };
    std::vector<std::future<void>> others;
    // With this policy, a thread that cannot be started is no error.
    for (std::size_t thread = 1; thread < std::min(threads, count); ++thread)
        others.push_back(std::async(std::launch::async | std::launch::deferred, run, thread));
    run(0);
    for (const std::future<void>& other : others) other.wait();
    if (failure) std::rethrow_exception(failure);
}

}  // namespace shoal
