#include "client/channels/publish/upkeep_schedule.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class UpkeepScheduleTest : public testing::Test {
  protected:
    /// Advances the time to the next check of the head, and returns how long that took.
    UpkeepSchedule::Clock::duration wait_for_head() {
        const auto start = now;
        while (!schedule.head_due(now) && now < start + 1h) now += 1ms;
        return now - start;
    }

    UpkeepSchedule::Clock::time_point now;
    UpkeepSchedule schedule;
};

TEST_F(UpkeepScheduleTest, ChecksTheRootMoreOftenDuringAProblem) {
    EXPECT_TRUE(schedule.root_due(now, false));
    EXPECT_FALSE(schedule.root_due(now + 10s - 1ms, false));
    EXPECT_TRUE(schedule.root_due(now + 10s, false));
    EXPECT_FALSE(schedule.root_due(now + 13s - 1ms, true));
    EXPECT_TRUE(schedule.root_due(now + 13s, true));
}

TEST_F(UpkeepScheduleTest, ChecksAConfirmedHeadEightTimesInItsLifetimeAndEveryMinute) {
    EXPECT_EQ(wait_for_head(), 0s);
    schedule.head_confirmed(4s);
    EXPECT_EQ(wait_for_head(), 500ms);
    schedule.head_confirmed(24h);
    EXPECT_EQ(wait_for_head(), 1min);
}

TEST_F(UpkeepScheduleTest, ResendsAHeadUntilItIsConfirmed) {
    wait_for_head();
    schedule.head_confirmed(24h);
    wait_for_head();
    EXPECT_EQ(wait_for_head(), 3s);
    EXPECT_EQ(wait_for_head(), 3s);
}

TEST_F(UpkeepScheduleTest, AReleaseAdvancesTheCheckButNeverPostponesIt) {
    wait_for_head();
    schedule.head_confirmed(24h);
    schedule.released();
    EXPECT_EQ(wait_for_head(), 3s);
    schedule.head_confirmed(8s);
    schedule.released();
    EXPECT_EQ(wait_for_head(), 1s);
}

TEST_F(UpkeepScheduleTest, SendsTheHeadAtOnceAfterARegistration) {
    wait_for_head();
    schedule.head_confirmed(24h);
    schedule.registered();
    EXPECT_EQ(wait_for_head(), 0s);
}

}  // namespace
}  // namespace shoal::client
