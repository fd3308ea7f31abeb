#include "client/channels/tracker_api/host_reports.hpp"

#include <gtest/gtest.h>

#include "tests/client/channels/tracker_api/fake_requests.hpp"

namespace shoal::client {
namespace {

class HostReportsTest : public testing::Test {
  protected:
    /// Calls tell() once a second, as the daemon does, and returns the seconds until a report is sent.
    int until_next(long status = 200) {
        const std::size_t before = http_.urls.size();
        int waited = 0;
        for (reports_.tell(report_, now_); http_.urls.size() == before; reports_.tell(report_, now_)) {
            now_ += std::chrono::seconds(1);
            ++waited;
        }
        fetch::HttpLoop::News answer;
        answer.id = http_.urls.size();
        answer.head.status = status;
        if (status != 0) reports_.take(answer, now_);
        return waited;
    }

    FakeRequests http_;
    HostReports reports_{http_, {"http://tracker/channel"}, [] { return 1.0; }};
    channel::FollowerReport report_;
    HostReports::Time now_;
};

TEST_F(HostReportsTest, SendsAChangeAtOnceAndThenRepeatsItWithinTheInterval) {
    for (const int seconds : {0, 2, 4, 8, 14, 14}) EXPECT_EQ(until_next(), seconds);
    report_.state = "failed";
    for (const int seconds : {0, 2}) EXPECT_EQ(until_next(), seconds);
}

TEST_F(HostReportsTest, ProgressAloneWaitsForThePeriodicReport) {
    for (const int seconds : {0, 2, 4, 5, 5}) {
        report_.percent = report_.percent.value_or(0) + 10;
        report_.seconds.download = report_.percent;
        EXPECT_EQ(until_next(), seconds);
    }
}

TEST_F(HostReportsTest, ARequestWithoutAResponseIsReplacedAfterOneInterval) {
    until_next(0);
    EXPECT_FALSE(reports_.is_answered(report_));
    EXPECT_EQ(until_next(400), kReportInterval.count());
    EXPECT_EQ(http_.cancelled.size(), 1U);
    EXPECT_TRUE(reports_.is_answered(report_));
}

}  // namespace
}  // namespace shoal::client
