#include "client/push/origin/host_status.hpp"

#include <gmock/gmock.h>

#include "client/push/agent/report_pause.hpp"

namespace shoal::client::push {
namespace {

Clock::time_point at_second(int second) {
    return Clock::time_point() + std::chrono::seconds(second);
}

/// The message of its failure, or an empty string.
std::string failure_at(const HostStatus& host, int second, int any_progressed = 0) {
    const auto failure = host.timed_out({std::chrono::seconds(30), std::chrono::seconds(60)},
                                        at_second(any_progressed), at_second(second));
    return failure ? failure->message : "";
}

TEST(HostStatus, HasNoTimeoutWhileItWaitsForTheOrigin) {
    HostStatus host{"a"};
    EXPECT_EQ(failure_at(host, 1000), "");
    host.enter(HostState::kConnecting, at_second(0));
    EXPECT_EQ(failure_at(host, 29), "");
    EXPECT_THAT(failure_at(host, 30), testing::StartsWith("did not start within"));
    host.enter(HostState::kConnected, at_second(0));
    EXPECT_THAT(failure_at(host, 60), testing::StartsWith("has not responded"));
    host.heard = at_second(1000);
    EXPECT_EQ(failure_at(host, 1000), "");
}

TEST(HostStatus, BytesThatFallAndRiseAgainAreNoProgress) {
    HostStatus host{"a"};
    host.update({Progress::Step::kDownloading, 10, 10, 1, 1, {}}, at_second(0));
    host.update({Progress::Step::kDownloading, 5, 10, 1, 1, {}}, at_second(20));
    host.update({Progress::Step::kDownloading, 10, 15, 1, 1, "why"}, at_second(40));
    host.heard = at_second(60);
    EXPECT_THAT(failure_at(host, 60), testing::MatchesRegex("made no progress for .*: why: .*--timeout.*"));
}

TEST(HostStatus, AnAnnouncedPauseIsNoSilence) {
    HostStatus host{"a"};
    host.update({Progress::Step::kDownloading, 10, 10, 1, 1, "why", 0, 5000}, at_second(0));
    EXPECT_EQ(host.activity(at_second(7)), "why");
    EXPECT_THAT(host.activity(at_second(8)), testing::StartsWith("no response"));
    EXPECT_NE(failure_at(host, 60), "");
}

TEST(ReportPause, AppliesOnlyToManyHostsOnSlowLinks) {
    using namespace std::chrono_literals;
    EXPECT_EQ(report_pause(1000, 100'000'000, 60s), 0s);
    EXPECT_EQ(report_pause(10, 250'000, 60s), 0s);
    EXPECT_EQ(report_pause(1000, 250'000, 60s), 5s);
    EXPECT_EQ(report_pause(1000, 250'000, 3s), 300ms);
    EXPECT_EQ(report_pause(1000, 0, 60s), 0s);
}

TEST(HostStatus, WaitsForASharedDirectoryWhileAnotherHostMakesProgress) {
    HostStatus host{"a"};
    host.update({Progress::Step::kWaiting, 0, 0, 0, 0, {}}, at_second(0));
    host.heard = at_second(500);
    EXPECT_EQ(failure_at(host, 500, 499), "");
    EXPECT_THAT(failure_at(host, 500, 400), testing::HasSubstr("waiting for another download"));
}

TEST(HostStatus, ItsTimeoutBeginsWhenItNoLongerWaitsForItsTurn) {
    HostStatus host{"a"};
    host.update({Progress::Step::kDownloading, 0, 0, 0, 0, {}}, at_second(0));
    host.passed_over = at_second(500);
    host.heard = at_second(559);
    EXPECT_EQ(failure_at(host, 559), "");
    EXPECT_THAT(failure_at(host, 560), testing::StartsWith("made no progress"));
}

}  // namespace
}  // namespace shoal::client::push
