#include <gmock/gmock.h>

#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

/// Release 1 is healthy, and the follower has switched to release 2 and run --on-switch.
class FollowerHealthTest : public FollowerTest {
  protected:
    FollowerHealthTest() {
        start({"", "reload", 30, "", "probe", 10});
        for (const std::int64_t number : {1, 2}) {
            say(head(number, number));
            serve();
            end_program(0);
            if (number == 1) end_program(0);
        }
    }

    /// Returns the program that runs afterwards.
    std::string pass_time(std::int64_t seconds) {
        files.clock += seconds;
        follower->tick();
        return job ? job->command.front() : "";
    }
};

TEST_F(FollowerHealthTest, AServiceMayTakeTheHookTimeoutToStart) {
    ASSERT_EQ(pass_time(0), "probe");
    end_program(1);
    EXPECT_EQ(state(), "switched");
    ASSERT_EQ(pass_time(29), "probe");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
    EXPECT_EQ(follower->view().why, "");
}

TEST_F(FollowerHealthTest, AReleaseWhoseServiceNeverStartsIsRejected) {
    pass_time(30);
    end_program(1);
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(pass_time(0), "reload");
    EXPECT_EQ(state(), "failed");
    EXPECT_EQ(follower->view().why, "--health: probe exited with code 1");
}

TEST_F(FollowerHealthTest, SettingTheClockNeitherShortensNorExtendsTheTimeToStart) {
    files.clock_shift = 86400;
    end_program(1);
    EXPECT_EQ(state(), "switched");
    files.clock_shift = -86400;
    ASSERT_EQ(pass_time(30), "probe");
    end_program(1);
    EXPECT_EQ(current(), "v1");
}

TEST_F(FollowerHealthTest, SettingTheClockBackDoesNotMakeAnOldCheckRecent) {
    end_program(0);
    files.clock += 8;
    files.clock_shift = -86400;
    EXPECT_EQ(follower->view().checked_ago, 8);
}

TEST_F(FollowerHealthTest, AReturnIsFinalAlthoughTheServiceRecoversSlowly) {
    end_program(0);
    say(head(3, 1));
    end_program(0);
    pass_time(30);
    end_program(1);
    EXPECT_EQ(state(), "failed");
    start(hooks);
    EXPECT_EQ(current(), "v1");
    ASSERT_EQ(pass_time(10), "probe");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, LeavesAReturnToAReleaseThatHasFailedHereAndWasDeletedSince) {
    start({"", "reload", 5, ""});
    say(head(1, 1));
    serve();
    end_program(0);
    for (std::int64_t number = 2; number <= 5; ++number) {
        say(head(number, number));
        serve();
        for (const int code : {1, 0}) end_program(code);
    }
    rest();
    ASSERT_THAT(follower->view().kept, testing::Not(testing::Contains(2)));
    start(hooks);
    say(head(6, 2));
    serve();
    ASSERT_EQ(current(), "v2");
    end_program(1);
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "failed");
}

TEST_F(FollowerHealthTest, ARejectionLastsUntilAHeadAsksForAnotherAttempt) {
    channel::Head next = head(2, 2);
    for (int attempts = 0; attempts < 2; ++attempts) {
        pass_time(30);
        for (const int code : {1, 0, 0}) end_program(code);
        ++next.sequence;
        say(next);
        EXPECT_EQ(current(), "v1");
        EXPECT_EQ(state(), "failed");
        next.wave = channel::Wave{channel::kBuckets, {"a", "z"}, {}, ++next.sequence};
        say(next);
        ASSERT_EQ(current(), "v2");
        end_program(0);
    }
}

TEST_F(FollowerTest, ANewHostUsesTheStableReleaseWhileNobodyServesTheDesiredOne) {
    start();
    say(head(2, 2));
    follower->take_package(channel::write_package(release(2).release, release(2).manifest), "the tracker");
    wish.reset();
    rest();
    ASSERT_EQ(wish.value().digest, release(1).release.name().digest);
    wish.reset();
    follower->take_package(channel::write_package(release(1).release, release(1).manifest), "the tracker");
    files.complete(files.table.rbegin()->first);
    follower->look();
    follower->written_out();
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "fetching");
    serve();
    EXPECT_EQ(current(), "v2");
}

TEST_F(FollowerHealthTest, ALaterFailureIsReportedWhileItLastsAndChangesNoFile) {
    end_program(0);
    EXPECT_EQ(pass_time(9), "");
    ASSERT_EQ(pass_time(1), "probe");
    EXPECT_EQ(follower->view().checked_ago, 10);
    end_program(1);
    EXPECT_EQ(state(), "failed");
    EXPECT_TRUE(follower->view().unhealthy);
    EXPECT_EQ(current(), "v2");
    ASSERT_EQ(pass_time(10), "probe");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerHealthTest, ARestartedDaemonClaimsNoHealthBeforeItHasChecked) {
    end_program(0);
    follower->change(root_file(channel::test::plain_root()), {}, hooks, Placement::kLink);
    EXPECT_EQ(state(), "healthy") << "repeating 'follow' keeps the result";
    start(hooks);
    EXPECT_EQ(state(), "switched");
    EXPECT_GT(follower->view().checked_ago, 3600);
    ASSERT_EQ(pass_time(0), "probe");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerHealthTest, AFailingServiceDoesNotHoldUpItsCorrection) {
    end_program(0);
    pass_time(10);
    end_program(1);
    ASSERT_EQ(pass_time(10), "probe");
    say(head(3, 3));
    EXPECT_EQ(state(), "fetching");
    serve();
    ASSERT_EQ(pass_time(0), "reload");
    end_program(0);
    end_program(0);
    EXPECT_EQ(current(), "v3");
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, AnExpiredHeadIsTheReasonAndAWrongClockIsToldFromIt) {
    start();
    const std::string bytes = channel::write_head(channel::sign_head(head(1, 1), channel::test::key(2)));
    files.clock += 7200;
    follower->take_head(bytes, HeadSource::kTracker, files.clock);
    EXPECT_THAT(follower->view().why, testing::HasSubstr("has expired: run 'shoal channel renew'"));
    follower->take_head(bytes, HeadSource::kTracker, channel::test::kNow);
    EXPECT_THAT(follower->view().why, testing::HasSubstr("clock is 2h00m ahead of the tracker's"));
    files.clock = channel::test::kNow;
    follower->take_head(bytes, HeadSource::kTracker, files.clock);
    EXPECT_EQ(follower->view().why, "");
}

}  // namespace
}  // namespace shoal::daemon
