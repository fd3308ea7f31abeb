#include "client/channels/follow/follow_plan.hpp"

#include <gtest/gtest.h>

namespace shoal::daemon {
namespace {

/// The head names release 2 for all hosts.
class FollowPlanTest : public testing::Test {
  protected:
    using Kind = FollowAction::Kind;

    static channel::ReleaseName named(std::uint8_t number) { return {number, {number}}; }
    LocalRelease& download(std::uint8_t number) {
        LocalRelease release;
        release.name = named(number);
        release.complete = true;
        return record_.releases.add(release);
    }
    void use(std::uint8_t number) {
        LocalRelease& release = *record_.releases.find(named(number));
        record_.releases.use(release);
        release.healthy = record_.told_ended = true;
        record_.told = named(number);
    }
    [[nodiscard]] const LocalRelease* used() const {
        return record_.told ? record_.releases.find(*record_.told) : nullptr;
    }
    [[nodiscard]] FollowAction action(bool damaged = false) const {
        Observed observed{.has_check = true, .current = used()};
        if (damaged) observed.damaged = {used()->name};
        return plan(assignment_, observed).action;
    }

    FollowRecord record_;
    channel::Root root_;
    channel::Head head_{"cam", 5, 2, named(2).digest};
    Assignment assignment_{record_, root_, &head_, "host"};
};

TEST_F(FollowPlanTest, DownloadsChecksSwitchesAndRests) {
    EXPECT_EQ(action(), (FollowAction{Kind::kDownload, named(2)}));
    LocalRelease& release = download(2);
    EXPECT_EQ(action(), (FollowAction{Kind::kCheck, named(2)}));
    release.healthy = true;
    EXPECT_EQ(action(), (FollowAction{Kind::kSwitch, named(2)}));
    use(2);
    EXPECT_EQ(action(), FollowAction{});
    EXPECT_EQ(action(true), (FollowAction{Kind::kRepair, named(2)}));
}

TEST_F(FollowPlanTest, ANewHostThatRejectsTheHeadTakesTheSignedPreviousRelease) {
    download(2).previous = named(1).digest;
    record_.given_up = head_.sequence;
    EXPECT_EQ(action(), (FollowAction{Kind::kDownload, {0, named(1).digest}}));
    download(1);
    EXPECT_EQ(action(), (FollowAction{Kind::kCheck, named(1)}));
    EXPECT_TRUE(assignment_.wants(named(1)));
    EXPECT_EQ(state_of(assignment_, used()), FollowState::kFailed);
    assignment_.state.previous_rejected = true;
    EXPECT_EQ(action(), FollowAction{});
}

TEST_F(FollowPlanTest, AHostThatHasAHealthyReleaseKeepsThatAfterARejection) {
    download(7);
    use(7);
    download(2).previous = named(1).digest;
    record_.given_up = head_.sequence;
    EXPECT_EQ(action(), FollowAction{});
}

TEST_F(FollowPlanTest, AReturnIsLeftOnlyForAnOlderReleaseAndIfItHasNeverWorkedHere) {
    download(1);
    use(1);
    download(2);
    EXPECT_FALSE(assignment_.is_return());
    download(3);
    EXPECT_TRUE(assignment_.is_return());
    record_.note_failed_switch(2);
    EXPECT_FALSE(assignment_.is_return());
    use(3);
    EXPECT_FALSE(assignment_.is_return());
    record_.given_up = head_.sequence;
    EXPECT_EQ(assignment_.goal(), named(1));
    record_.releases.remove(named(1));
    EXPECT_TRUE(assignment_.is_return());
}

TEST_F(FollowPlanTest, ACanaryThatFailsWithAnOlderReleaseReturnsToTheLaterOneInUse) {
    download(1);
    use(1);
    download(3);
    use(3);
    download(2);
    record_.note_failed_switch(2);
    record_.labels = {"canary"};
    head_.wave = channel::Wave{0, {"canary"}, named(3)};
    record_.given_up = head_.sequence;
    EXPECT_EQ(assignment_.due(), named(2));
    EXPECT_EQ(assignment_.goal(), named(3));
}

TEST_F(FollowPlanTest, RejectingTheFleetsReleaseIsNoFailureOfTheStagedOne) {
    head_.wave = channel::Wave{0, {}, named(1)};
    download(1);
    record_.given_up = head_.sequence;
    EXPECT_EQ(action(), (FollowAction{Kind::kDownload, named(2)}));
    download(2);
    EXPECT_EQ(state_of(assignment_, used()), FollowState::kFetched);
}

}  // namespace
}  // namespace shoal::daemon
