#pragma once

#include <chrono>
#include <cstddef>
#include <stop_token>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/posix/parallel_for.hpp"

namespace shoal::each {

/// A parallel_for() whose results are passed to the calling thread in the order in which they are completed.
/// @param work  takes an index, a thread's number and a std::stop_token, and returns a vector of results. It
///              must not throw.
/// @param receive  takes the new results, if only an empty vector, at least ten times a second. It returns
///                 false to stop the work, and then still gets the results of the calls that had begun.
template <typename Result, typename Work, typename Receive>
void collect_results(std::size_t count, std::size_t threads, const Work& work, const Receive& receive) {
    Mutex mutex;  // guards `done` and `ended`
    Condition changed;
    std::vector<Result> done;
    bool ended = false;
    std::jthread loop([&](const std::stop_token& stop) {
        parallel_for(count, threads, [&](std::size_t index, std::size_t thread) {
            if (stop.stop_requested()) return;
            std::vector<Result> results = work(index, thread, stop);
            const Lock lock(mutex);
            for (Result& result : results) done.push_back(std::move(result));
            changed.notify_one();
        });
        const Lock lock(mutex);
        ended = true;
        changed.notify_one();
    });
    while (true) {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
        Lock lock(mutex);
        while (done.empty() && !ended && changed.wait_until(lock, deadline)) continue;
        if (done.empty() && ended) return;
        std::vector<Result> results = std::exchange(done, {});
        lock.unlock();
        if (!receive(results)) loop.request_stop();
    }
}

}  // namespace shoal::each
