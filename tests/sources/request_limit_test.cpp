#include "sources/request_limit.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

using namespace std::chrono_literals;

class RequestLimitTest : public ::testing::Test {
  protected:
    /// The first round shows a latency of 20 ms and a rate of 100 MB/s.
    RequestLimitTest() { round(20ms, 100); }

    /// Completes a round in one second, and returns the new limit. All requests but one wait 500 ms.
    std::size_t round(std::chrono::milliseconds min_first_byte, std::uint64_t megabytes) {
        now_ += 1s;
        received_ += megabytes * 1'000'000;
        for (int request = 0; request < RequestLimit::kRequestsPerRound; ++request)
            limit_.observe(request == 3 ? min_first_byte : 500ms, received_, now_);
        return limit_.requests();
    }

  private:
    RequestLimit::Clock::time_point now_;
    std::uint64_t received_ = 0;
    RequestLimit limit_{8, now_};
};

TEST_F(RequestLimitTest, StaysAtTheMaximumWhileAnyResponseIsPrompt) {
    EXPECT_EQ(round(30ms, 100), 8U);
    EXPECT_EQ(round(20ms, 100), 8U);
}

TEST_F(RequestLimitTest, FallsToTwoWhileTheLinkHasAQueue) {
    EXPECT_EQ(round(100ms, 100), 4U);
    EXPECT_EQ(round(60ms, 100), 2U);
    EXPECT_EQ(round(60ms, 100), 2U);
}

TEST_F(RequestLimitTest, RisesAgainOnlyWhenTheQueueIsEmpty) {
    EXPECT_EQ(round(100ms, 100), 4U);
    EXPECT_EQ(round(25ms, 100), 4U);
    EXPECT_EQ(round(20ms, 100), 5U);
}

TEST_F(RequestLimitTest, DoesNotFallForAServerThatHasBecomeSlower) {
    EXPECT_EQ(round(200ms, 50), 8U);
    EXPECT_EQ(round(200ms, 50), 8U);
}

TEST_F(RequestLimitTest, DoesNotRepeatALimitThatCostThroughput) {
    EXPECT_EQ(round(100ms, 100), 4U);
    EXPECT_EQ(round(100ms, 100), 2U);
    EXPECT_EQ(round(100ms, 60), 8U);
    EXPECT_EQ(round(100ms, 100), 4U);
    EXPECT_EQ(round(100ms, 100), 4U);
}

}  // namespace
}  // namespace shoal::sources
