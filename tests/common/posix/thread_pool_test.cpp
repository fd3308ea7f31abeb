#include "common/posix/thread_pool.hpp"

#include <gtest/gtest.h>
#include <pthread.h>

#include <array>
#include <atomic>
#include <latch>
#include <memory>
#include <thread>
#include <vector>

namespace shoal {
namespace {

TEST(ThreadPool, RunsTheQueuedJobsInOrderBeforeItIsDestroyed) {
    std::vector<int> order;
    {
        ThreadPool pool(1);
        for (int job = 0; job < 4; ++job) pool.add([&order, job] { order.push_back(job); });
    }
    EXPECT_EQ(order, (std::vector{0, 1, 2, 3}));
}

TEST(ThreadPool, StartsThreadsOnDemandUpToItsLimit) {
    std::latch release(1);
    std::atomic<int> done = 0;
    ThreadPool pool(2);
    for (const std::size_t expected : {0U, 1U, 2U, 2U}) {
        EXPECT_EQ(pool.thread_count(), expected);
        pool.add([&] {
            release.wait();
            ++done;
        });
    }
    release.count_down();
    pool.join();
    EXPECT_EQ(done, 4);
    EXPECT_EQ(pool.thread_count(), 0U);
}

TEST(ThreadPool, WithoutALimitRunsAllJobsAtOnceAndKeepsNoIdleThread) {
    std::latch all_running(21);
    ThreadPool pool(ThreadPool::kUnlimited);
    for (int job = 0; job < 20; ++job) pool.add([&] { all_running.arrive_and_wait(); });
    EXPECT_EQ(pool.thread_count(), 20U);
    all_running.arrive_and_wait();
    while (pool.thread_count() > 0) std::this_thread::yield();
}

TEST(ThreadPool, NamesItsThreadsAndWorksAgainAfterAJoin) {
    ThreadPool pool(1, "writer");
    for (int round = 0; round < 2; ++round) {
        std::array<char, 16> name{};
        pool.add([&] { pthread_getname_np(pthread_self(), name.data(), name.size()); });
        pool.join();
        EXPECT_STREQ(name.data(), "writer");
    }
}

TEST(ThreadPool, DestroysAJobWithoutItsLock) {
    std::atomic<bool> ran = false;
    ThreadPool pool(1);
    std::shared_ptr<void> adds_a_job(nullptr, [&](void*) { pool.add([&] { ran = true; }); });
    pool.add([held = std::move(adds_a_job)] {});
    pool.join();
    EXPECT_TRUE(ran);
}

}  // namespace
}  // namespace shoal
