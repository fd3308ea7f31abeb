#include "sources/rate_limit.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

using namespace std::chrono_literals;

constexpr RateLimit::Time kFirstBytes = RateLimit::Time() + 1h;

TEST(RateLimit, AddsUpTheBytesOfAllDownloads) {
    RateLimit limit;
    EXPECT_EQ(limit.count(1U << 30, kFirstBytes), kFirstBytes);
    limit.set_rate(1000);
    EXPECT_EQ(limit.count(2000, kFirstBytes), kFirstBytes + 1900ms);
    limit.set_rate(1000);
    EXPECT_EQ(limit.count(1000, kFirstBytes), kFirstBytes + 2900ms);
}

TEST(RateLimit, GivesNoCreditForALongPause) {
    RateLimit limit;
    limit.set_rate(1000);
    limit.count(1000, kFirstBytes);
    EXPECT_EQ(limit.count(1000, kFirstBytes + 1h), kFirstBytes + 1h + 900ms);
}

// Each of these waits would otherwise last for days.
TEST(RateLimit, EndsAWaitAtAStopOrANewRate) {
    RateLimit limit;
    limit.set_rate(1);
    int polls = 0;
    limit.wait(1'000'000, [&] { return ++polls == 2; });
    EXPECT_EQ(polls, 2);
    limit.wait(1'000'000, [&] {
        ++polls;
        limit.set_rate(0);
        return false;
    });
    EXPECT_EQ(polls, 3);
}

}  // namespace
}  // namespace shoal::sources
