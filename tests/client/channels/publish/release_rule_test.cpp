#include "client/channels/publish/release_rule.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class ReleaseRuleTest : public testing::Test {
  protected:
    using Decision = ReleaseRule::Decision;

    ReleaseRule::Clock::time_point start{100h};
    ReleaseRule rule{5s, start};
};

TEST_F(ReleaseRuleTest, PublishesEachChangeOnce) {
    EXPECT_EQ(rule.decide({"a"}, start), Decision::kPublish);
    rule.succeeded({"a"});
    EXPECT_EQ(rule.decide({"a"}, start + 9h), Decision::kUnchanged);
    EXPECT_EQ(rule.decide({"b"}, start + 9h), Decision::kPublish);
}

TEST_F(ReleaseRuleTest, NeverPublishesAnEmptyRelease) {
    rule.succeeded({"a"});
    EXPECT_EQ(rule.decide({.summary = "", .has_bytes = false}, start), Decision::kEmpty);
    EXPECT_EQ(rule.decide({"a"}, start), Decision::kUnchanged);
}

TEST_F(ReleaseRuleTest, BacksOffUpToFifteenSecondsUntilASuccess) {
    auto now = start;
    EXPECT_FALSE(rule.is_retry());
    for (const auto wait : {25ms, 100ms, 400ms, 1600ms, 6400ms, 15000ms, 15000ms}) {
        rule.failed(now);
        now += wait;
        EXPECT_TRUE(rule.is_retry());
        EXPECT_EQ(rule.decide({"a"}, now - 1ms), Decision::kWait);
        EXPECT_EQ(rule.decide({"a"}, now), Decision::kPublish);
    }
    rule.succeeded({"a"});
    EXPECT_FALSE(rule.is_retry());
    rule.failed(now);
    EXPECT_EQ(rule.decide({"b"}, now + 25ms), Decision::kPublish);
}

TEST_F(ReleaseRuleTest, RetriesAtOnceOnRequestButKeepsTheBackoff) {
    rule.failed(start);
    rule.retry_now();
    EXPECT_EQ(rule.decide({"a"}, start), Decision::kPublish);
    rule.failed(start);
    EXPECT_EQ(rule.decide({"a"}, start + 99ms), Decision::kWait);
}

TEST_F(ReleaseRuleTest, PublishesTheOldFilesAgainAfterAFailureThatTheTrackersMayHaveAccepted) {
    rule.succeeded({"a"});
    rule.failed(start);
    EXPECT_EQ(rule.decide({"a"}, start + 1s), Decision::kPublish);
}

TEST_F(ReleaseRuleTest, PublishesALostReleaseAgain) {
    rule.succeeded({"a"});
    rule.forget_release();
    EXPECT_EQ(rule.decide({"a"}, start), Decision::kPublish);
}

TEST_F(ReleaseRuleTest, WaitsBeforeEachReleaseThatDropsAChangingFile) {
    EXPECT_EQ(rule.decide({.summary = "a", .drops_file = true}, start), Decision::kWait);
    EXPECT_EQ(rule.decide({.summary = "b", .drops_file = true}, start + 12s - 1ms), Decision::kWait);
    EXPECT_EQ(rule.decide({.summary = "b", .drops_file = true}, start + 12s), Decision::kPublish);
    rule.succeeded({"b"});
    EXPECT_EQ(rule.decide({.summary = "c", .drops_file = true}, start + 13s), Decision::kWait);
}

TEST_F(ReleaseRuleTest, EndsThatWaitWhenTheFileIsBack) {
    EXPECT_EQ(rule.decide({.summary = "a", .drops_file = true}, start), Decision::kWait);
    EXPECT_EQ(rule.decide({"b"}, start + 1s), Decision::kPublish);
}

TEST_F(ReleaseRuleTest, IsOverdueLongAfterTheLastCandidate) {
    EXPECT_FALSE(rule.is_overdue(start + 10min + 50s));
    EXPECT_TRUE(rule.is_overdue(start + 10min + 51s));
    rule.decide({"a"}, start + 1h);
    EXPECT_FALSE(rule.is_overdue(start + 1h + 10min));
}

}  // namespace
}  // namespace shoal::client
