#include "common/posix/parallel_for.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <stdexcept>
#include <thread>
#include <vector>

#include "common/posix/for_each_index.hpp"

namespace shoal {
namespace {

TEST(ParallelFor, RunsOnAllThreadsAtOnceAndNumbersTheCallerZero) {
    std::latch all_running(3);
    std::vector<std::thread::id> threads(3);
    parallel_for(3, 8, [&](std::size_t, std::size_t thread) {
        threads.at(thread) = std::this_thread::get_id();
        all_running.arrive_and_wait();
    });
    EXPECT_EQ(threads[0], std::this_thread::get_id());
    EXPECT_NE(threads[1], threads[2]);
}

TEST(ParallelFor, BeginsNoCallAfterAnException) {
    std::size_t calls = 0;
    const auto work = [&](std::size_t index, std::size_t) {
        ++calls;
        if (index == 2) throw std::runtime_error("failed");
    };
    EXPECT_THROW(parallel_for(10, 1, work), std::runtime_error);
    EXPECT_EQ(calls, 3U);
}

TEST(ParallelFor, ThrowsTheExceptionOfAnotherThread) {
    std::latch both_running(2);
    const auto work = [&](std::size_t, std::size_t thread) {
        both_running.arrive_and_wait();
        if (thread == 1) throw std::runtime_error("failed");
    };
    EXPECT_THROW(parallel_for(2, 2, work), std::runtime_error);
}

TEST(ForEachIndex, VisitsEachIndexOnceAndStepsOnlyOnTheCallingThread) {
    const std::thread::id caller = std::this_thread::get_id();
    for (const std::size_t count : {0U, 1U, 256U, 257U, 10'000U}) {
        std::vector<std::atomic<int>> visits(count);
        std::size_t own_visits = 0;
        std::size_t steps = 0;
        const auto visit = [&](std::size_t index) {
            ++visits.at(index);
            if (std::this_thread::get_id() == caller) ++own_visits;
        };
        for_each_index(count, visit, [&] { ++steps; });
        for (const std::atomic<int>& one : visits) ASSERT_EQ(one, 1);
        EXPECT_EQ(steps, own_visits);
    }
}

}  // namespace
}  // namespace shoal
