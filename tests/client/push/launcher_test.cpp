#include "client/push/launch/launcher.hpp"

#include <gmock/gmock.h>

#include "client/push/launch/launch_queue.hpp"

namespace shoal::client::push {
namespace {

TEST(Launcher, TakesOnlyAnUnexplainedCloseForADroppedLogin) {
    const std::string closed = "kex_exchange_identification: Connection closed by remote host";
    EXPECT_TRUE(Launcher().was_dropped(255, closed));
    EXPECT_TRUE(Launcher().was_dropped(255, "Connection reset by 10.0.0.1 port 22"));
    EXPECT_FALSE(Launcher().was_dropped(1, closed));
    for (const char* reason : {"me@jump: Permission denied (publickey).; ", "stdio forwarding failed; ",
                               "ssh: connect to host jump port 22: Connection refused; "})
        EXPECT_FALSE(Launcher().was_dropped(255, reason + closed)) << reason;
}

TEST(Launcher, TellsATemporaryLookupFailureFromAnUnknownName) {
    const std::string failed = "ssh: Could not resolve hostname a: ";
    EXPECT_TRUE(Launcher().lookup_failed_temporarily(255, failed + "Temporary failure in name resolution"));
    EXPECT_TRUE(Launcher().lookup_failed_temporarily(255, failed + "Try again"));
    EXPECT_TRUE(Launcher().lookup_failed_temporarily(255, failed + "No address associated with hostname"));
    EXPECT_FALSE(Launcher().lookup_failed_temporarily(255, failed + "Name or service not known"));
    EXPECT_FALSE(Launcher().lookup_failed_temporarily(1, "sudo: Temporary failure in name resolution"));
}

TEST(LaunchQueue, RetriesALookupUntilATimeoutAfterTheLastLogin) {
    using namespace std::chrono_literals;
    const Clock::time_point start;
    LaunchQueue queue(1, {64, 64}, 1);
    int launches = 0;
    Clock::time_point now = start;
    for (; now < start + 1h; now += 100ms) {
        if (now <= start + 100s) queue.note_login(now);
        if (queue.take(0, now).empty()) continue;
        ++launches;
        if (!queue.retry_lookup(0, now, 30s, now)) break;
    }
    EXPECT_EQ(now, start + 130s);
    EXPECT_THAT(launches, testing::AllOf(testing::Gt(26), testing::Lt(65)));
}

TEST(LaunchQueue, RetriesLaterAndNotForever) {
    LaunchQueue queue(1, {64, 64}, 1);
    Clock::time_point now;
    for (int retry = 0; retry < LaunchQueue::kMaxRetries; ++retry, now += std::chrono::seconds(5)) {
        EXPECT_THAT(queue.take(0, now), testing::ElementsAre(0));
        EXPECT_TRUE(queue.retry(0, now));
        EXPECT_THAT(queue.take(0, now), testing::IsEmpty());
    }
    EXPECT_FALSE(queue.retry(0, now));
}

TEST(LaunchQueue, TheDefaultFollowsProcessorsAndMemory) {
    constexpr std::uint64_t kGiB = 1U << 30;
    EXPECT_THAT(LaunchLimits::for_machine(2, 24 * kGiB), testing::FieldsAre(128, 256));
    EXPECT_THAT(LaunchLimits::for_machine(32, 256 * kGiB), testing::FieldsAre(2048, 4096));
    EXPECT_THAT(LaunchLimits::for_machine(32, 2 * kGiB), testing::FieldsAre(128, 128));
    EXPECT_THAT(LaunchLimits::for_machine(1, 0), testing::FieldsAre(64, 64));
}

TEST(LaunchQueue, StartsMoreOnlyIfTheFirstLeaveAProcessorIdle) {
    LaunchQueue queue(1000, {128, 256}, 1);
    EXPECT_EQ(queue.take(0, {}, true).size(), 128U);
    EXPECT_EQ(queue.take(128, {}, false).size(), 0U);
    EXPECT_EQ(queue.take(128, {}, true).size(), 128U);
    EXPECT_EQ(queue.take(256, {}, true).size(), 0U);
}

TEST(LaunchQueue, BacksOffAsFarFromALargeDefault) {
    LaunchQueue queue(2000, {1000, 2000}, 1);
    EXPECT_EQ(queue.take(0, {}).size(), 1000U);
    for (std::size_t host = 0; host < 60; ++host) queue.retry(host, {});
    EXPECT_EQ(queue.take(0, {}).size(), 8U);
    EXPECT_EQ(queue.take(8, {}, true).size(), 0U);
}

TEST(LaunchQueue, LaunchesFewerAtOnceAfterManyDrops) {
    LaunchQueue queue(200, {64, 64}, 1);
    EXPECT_EQ(queue.take(4, {}).size(), 60U);
    for (std::size_t host = 0; host < 30; ++host) queue.retry(host, {});
    EXPECT_EQ(queue.take(0, {}).size(), 8U);
}

}  // namespace
}  // namespace shoal::client::push
