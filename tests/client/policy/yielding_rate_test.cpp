#include <gtest/gtest.h>

#include "client/policy/yielding_rate.hpp"

namespace shoal::policy {

namespace {

using namespace std::chrono_literals;

constexpr double kLinkRate = 1e8;

double settled_rate(YieldingRate& rate, Duration delay, int senders) {
    for (int step = 0; step < 100; ++step) rate.update(delay, kLinkRate, senders);
    return rate.update(delay, kLinkRate, senders);
}

TEST(YieldingRate, FallsWhileAQueueLastsAndRecovers) {
    YieldingRate rate;
    EXPECT_GT(settled_rate(rate, 1ms, 1), kLinkRate);
    EXPECT_GT(rate.update(40ms, kLinkRate, 1), kLinkRate / 2) << "one late acknowledgement costs little";
    EXPECT_LT(settled_rate(rate, 40ms, 1), kLinkRate / 100);
    EXPECT_GT(settled_rate(rate, 1ms, 1), kLinkRate);
}

TEST(YieldingRate, IgnoresAQueueThatKeepsEmptying) {
    YieldingRate rate;
    for (int burst = 0; burst < 100; ++burst)
        for (const Duration delay : {40ms, 20ms, 0ms})
            EXPECT_GT(rate.update(delay, kLinkRate, 16), kLinkRate);
}

TEST(YieldingRate, MoreConnectionsTakeNoMoreAndNoneStops) {
    YieldingRate one;
    YieldingRate of_many;
    EXPECT_NEAR(16 * settled_rate(of_many, 40ms, 16), settled_rate(one, 40ms, 1), 1);
    EXPECT_GE(settled_rate(of_many, 10s, 1000), 8192);
}

}  // namespace

}  // namespace shoal::policy
