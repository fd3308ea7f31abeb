#include "sources/retry_rule.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::sources {
namespace {

using namespace std::chrono_literals;

class Retries : public testing::Test {
  protected:
    using Verdict = RetryRule::Verdict;
    static constexpr RetryRule::Failure kOverload{RetryRule::kMaxRetries, true};

    /// Returns how many of eight further requests may start.
    int start_all() {
        int count = 0;
        for (; count < 8 && rule.may_start(now); ++count) rule.start();
        return count;
    }

    void succeed() {
        rule.start();
        rule.end(now, true);
    }

    /// Returns the verdicts before kGiveUp, for requests that start as soon as they may.
    std::vector<Verdict> keep_failing(const RetryRule::Failure& failure) {
        std::vector<Verdict> verdicts;
        for (;; now += 50ms) {
            if (!rule.may_start(now)) continue;
            const bool beside_others = rule.start();
            const Verdict verdict = rule.fail(now, failure, beside_others);
            if (verdict == Verdict::kGiveUp) return verdicts;
            verdicts.push_back(verdict);
        }
    }

    const RetryRule::Time begin{1h};
    RetryRule::Time now = begin;
    RetryRule rule{true};
};

TEST_F(Retries, AServerThatHasSentNothingIsGivenUpSoon) {
    EXPECT_EQ(keep_failing(kOverload), std::vector(5, Verdict::kRetry));
    EXPECT_EQ(now - begin, 7750ms);
}

TEST_F(Retries, AnOutageDuringADownloadMayLastTenMinutesAndIsReportedOnce) {
    succeed();
    EXPECT_EQ(std::ranges::count(keep_failing(kOverload), Verdict::kOutageBegins), 1);
    EXPECT_GE(now - begin, 10min);
    EXPECT_LE(now - begin, 10min + 4s);
}

TEST_F(Retries, OtherFailuresAndImpatientSourcesHaveFiveRetries) {
    succeed();
    EXPECT_EQ(keep_failing({}).size(), 5);
    rule = RetryRule(false);
    succeed();
    EXPECT_EQ(keep_failing(kOverload).size(), 5);
}

TEST_F(Retries, RefusedConnectionsLowerTheLimitWhichRecoversLater) {
    ASSERT_EQ(start_all(), 8);
    for (int refused = 0; refused < 6; ++refused) EXPECT_EQ(rule.fail(now, {0}, true), Verdict::kRetry);
    EXPECT_EQ(start_all(), 0);
    rule.end(now, true);
    EXPECT_EQ(start_all(), 1);
    now += RetryRule::kRecovery;
    rule.end(now, true);
    EXPECT_EQ(start_all(), 2);
}

TEST_F(Retries, ADenialIsFinalOnlyWithoutOtherRequests) {
    EXPECT_TRUE(keep_failing({0}).empty());
    rule.start();
    const bool beside_others = rule.start();
    rule.end(now, true);
    EXPECT_EQ(rule.fail(now, {0}, beside_others), Verdict::kRetry);
    EXPECT_EQ(keep_failing({0}).size(), 1);
}

TEST_F(Retries, ARequestedPauseHoldsAllRequestsAndIsReportedOnce) {
    ASSERT_EQ(start_all(), 8);
    const RetryRule::Failure limited{RetryRule::kMaxRetries, true, 15s};
    EXPECT_EQ(rule.fail(now, limited, true), Verdict::kPauseBegins);
    for (int other = 0; other < 7; ++other) EXPECT_EQ(rule.fail(now, limited, true), Verdict::kRetry);
    EXPECT_FALSE(rule.may_start(now + 14s));
    EXPECT_TRUE(rule.may_start(now + 15s));
}

}  // namespace
}  // namespace shoal::sources
