#include "client/push/origin/host_status.hpp"

#include <gmock/gmock.h>

#include "client/push/agent/report_pause.hpp"
#include "client/push/origin/host_timers.hpp"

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

TEST(HostStatus, ALoginWaitsBehindThoseThatBeganWithIt) {
    HostStatus host{"a"};
    HostStatus other{"b"};
    host.enter(HostState::kConnecting, at_second(0));
    other.enter(HostState::kConnecting, at_second(1));
    host.note_login_of(other, std::chrono::seconds(30), at_second(25));
    EXPECT_EQ(failure_at(host, 54), "");
    EXPECT_THAT(failure_at(host, 55), testing::StartsWith("did not start within"));
}

TEST(HostStatus, ALoginThatIsOvertakenTimesOut) {
    HostStatus host{"a"};
    HostStatus other{"b"};
    host.enter(HostState::kConnecting, at_second(0));
    other.enter(HostState::kConnecting, at_second(20));
    host.note_login_of(other, std::chrono::seconds(30), at_second(21));
    EXPECT_THAT(failure_at(host, 30), testing::StartsWith("did not start within"));
}

TEST(HostStatus, BytesThatFallAndRiseAgainAreNoProgress) {
    HostStatus host{"a"};
    host.update({Progress::Step::kDownloading, 10, 10, 1, 1, {}}, at_second(0));
    host.update({Progress::Step::kDownloading, 5, 10, 1, 1, {}}, at_second(20));
    host.update({Progress::Step::kDownloading, 10, 15, 1, 1, "why"}, at_second(40));
    host.heard = at_second(60);
    EXPECT_THAT(failure_at(host, 60), testing::MatchesRegex("made no progress for .*: why: .*--timeout.*"));
}

TEST(HostStatus, BlamesLostPacketsUntilTheHostMakesProgress) {
    HostStatus host{"a"};
    host.update({Progress::Step::kChecking, 1, 0, 0, 0, {}}, at_second(0));
    host.lossy_connection = {.remote = *Endpoint::parse("10.2.0.11:22"), .mtu = 9000};
    host.heard = at_second(60);
    EXPECT_THAT(failure_at(host, 60), testing::HasSubstr("large packets to 10.2.0.11:22 are lost"));
    EXPECT_THAT(failure_at(host, 60), testing::Not(testing::HasSubstr("--timeout")));
    EXPECT_THAT(host.explain({ExitCode::kFailed, "the host gave up: it heard nothing"}).message,
                testing::HasSubstr("large packets"));
    EXPECT_EQ(host.explain({ExitCode::kFileSystem, "the disk is full"}).message, "the disk is full");
    host.update({Progress::Step::kChecking, 2, 0, 0, 0, {}}, at_second(60));
    EXPECT_EQ(host.activity(at_second(60)), "checking existing files");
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

TEST(HostStatus, NeedsATunnelOnlyWithoutASeed) {
    HostStatus host{"a"};
    host.accepts_peers(7000, at_second(10));
    EXPECT_FALSE(host.needs_tunnel(false, at_second(11)));
    EXPECT_TRUE(host.needs_tunnel(false, at_second(12)));
    host.update({Progress::Step::kDownloading, 10, 10, 1, 0, {}}, at_second(12));
    EXPECT_FALSE(host.needs_tunnel(false, at_second(13))) << "other hosts supply it";
    EXPECT_TRUE(host.needs_tunnel(true, at_second(13))) << "but they depend on a tunnel themselves";
    host.update({Progress::Step::kDownloading, 10, 10, 1, 1, {}}, at_second(13));
    EXPECT_FALSE(host.needs_tunnel(true, at_second(100)));
}

class HostTimersTest : public testing::Test {
  protected:
    HostTimersTest() {
        for (HostStatus& host : hosts) host.accepts_peers(7000, at_second(0));
    }

    /// For the first host, which still sends its heartbeats.
    bool times_out_at(int second) {
        hosts[0].heard = at_second(second);
        return timers.timed_out(hosts[0], at_second(second)).has_value();
    }

    HostTimers timers{{std::chrono::seconds(30), std::chrono::seconds(60)}};
    std::vector<HostStatus> hosts{{"a"}, {"b"}};
};

TEST_F(HostTimersTest, AHealthySourceExcusesNobody) {
    timers.observe({}, hosts, at_second(59));
    EXPECT_FALSE(times_out_at(59));
    EXPECT_TRUE(times_out_at(60));
}

TEST_F(HostTimersTest, TheTimeoutBeginsWhenTheSourceHasBeenRead) {
    timers.observe({.reading = true}, hosts, at_second(100));
    EXPECT_FALSE(times_out_at(159));
    EXPECT_TRUE(times_out_at(160));
}

TEST_F(HostTimersTest, TheTimeoutBeginsAfterARecheck) {
    timers.observe({.rechecking = true}, hosts, at_second(100));
    EXPECT_FALSE(times_out_at(159));
    EXPECT_TRUE(times_out_at(160));
}

TEST_F(HostTimersTest, TheTimeoutBeginsAfterAStallOfTheSource) {
    timers.observe({.stalled = true}, hosts, at_second(100));
    EXPECT_FALSE(times_out_at(159));
    EXPECT_TRUE(times_out_at(160));
}

TEST_F(HostTimersTest, ASilentHostIsNeverExcused) {
    timers.observe({.stalled = true}, hosts, at_second(60));
    const auto failure = timers.timed_out(hosts[0], at_second(60));
    ASSERT_TRUE(failure);
    EXPECT_THAT(failure->message, testing::StartsWith("has not responded"));
}

TEST_F(HostTimersTest, AHostWaitsForItsTurnWhileAnotherMakesProgress) {
    hosts[1].update({Progress::Step::kDownloading, 10, 10, 1, 1, {}}, at_second(50));
    timers.note_progress(hosts[1]);
    timers.note_progress(hosts[0]);
    EXPECT_TRUE(times_out_at(60));
    timers.pass_over(hosts[0]);
    EXPECT_FALSE(times_out_at(109));
    EXPECT_TRUE(times_out_at(110));
}

TEST(HostTimers, HeartbeatsComeFiveTimesInATimeoutAndAtLeastEveryFifteenSeconds) {
    for (const auto& [timeout, gap] : {std::pair(10, 2), std::pair(3600, 15)}) {
        HostTimers timers({std::chrono::seconds(30), std::chrono::seconds(timeout)});
        EXPECT_TRUE(timers.heartbeat_is_due(at_second(0)));
        EXPECT_FALSE(timers.heartbeat_is_due(at_second(gap - 1)));
        EXPECT_TRUE(timers.heartbeat_is_due(at_second(gap)));
    }
}

TEST(HostStatus, AHostStaysDoneWhileItServes) {
    std::vector<HostStatus> hosts{{"a"}};
    HostStatus& host = hosts[0];
    host.enter(HostState::kDone, at_second(1));
    host.accepts_peers(7000, at_second(2));
    EXPECT_EQ(host.state, HostState::kDone);
    EXPECT_EQ(host.port, 7000);
}

}  // namespace
}  // namespace shoal::client::push
