#include "tracker/channels/rollout_history.hpp"

#include <gtest/gtest.h>

#include "tests/tracker/channels/followers.hpp"
#include "tracker/channels/attention.hpp"

namespace shoal::tracker {
namespace {

class Rollouts : public testing::Test {
  protected:
    using State = channel::Change::State;

    Rollouts() {
        channels_.rollouts.use_clock([this] { return now_; });
        view_.name = kName;
        view_.package = shared_bytes({});
    }
    void set_state(State state) {
        RecordedChange change;
        change.state = state;
        change.sequence = view_.sequence;
        view_.change = std::make_shared<const RecordedChange>(change);
    }
    void send_head(std::int64_t release, State state, std::optional<channel::Wave> wave = {}) {
        ++view_.sequence;
        view_.release.number = release;
        view_.digest = {static_cast<std::uint8_t>(release)};
        view_.wave = std::move(wave);
        set_state(state);
        channels_.rollouts.follow(view_);
    }
    void report(const std::string& id, const std::string& state, channel::PhaseSeconds seconds = {}) {
        FollowerReport host = follower(id, state, view_.release.number);
        host.sequence = view_.sequence;
        host.labels = {id};
        host.seconds = seconds;
        channels_.followers.report(host);
        channels_.rollouts.observe(view_);
    }
    [[nodiscard]] channel::RolloutRecord last() const { return channels_.rollouts.of(kName).back(); }

    double now_ = 100;
    Channels channels_;
    ChannelView view_;
};

TEST_F(Rollouts, StagingAndItsWavesAreOneRecordWithoutTheIdleTime) {
    for (const char* const id : {"canary", "other"}) report(id, "waiting");
    send_head(1, State::kInProgress, channel::Wave{});
    now_ = 104;
    for (const char* const id : {"canary", "other"}) report(id, "fetched", {4, 0, 0});
    EXPECT_EQ(last().outcome, "staged");
    now_ = 200;
    send_head(1, State::kInProgress, channel::Wave{0, {"canary"}, {}});
    now_ = 201;
    report("canary", "healthy", {4, 0, 1});
    now_ = 203;
    send_head(1, State::kInProgress);
    report("canary", "healthy", {4, 0, 1});
    now_ = 210;
    report("other", "healthy", {4, 1, 6});
    set_state(State::kFinished);
    channels_.rollouts.observe(view_);
    EXPECT_EQ(channels_.rollouts.of(kName).size(), 1U);
    EXPECT_EQ(
        describe_rollout(last()),
        (std::vector<std::string>{
            "staging: 2 of 2 ready in 4.0s", "label canary: 1 of 1 ready in 1.0s, then soaked for 2.0s",
            "everybody: 2 of 2 ready in 7.0s", "slowest: other (download 4.0s, check 1.0s, health 6.0s)",
            "         canary (download 4.0s, check 0.0s, health 1.0s)",
            "limited by --on-switch and --health on other",
            "release 1 finished: 2 of 2 hosts ready in 14s"}));
}

TEST_F(Rollouts, WithoutAJobTheReportsDecideAndARenewalChangesNothing) {
    report("a", "healthy");
    send_head(2, State::kSent);
    EXPECT_FALSE(assess_channel(channels_, view_, 109).hosts.at(0).attention);
    EXPECT_TRUE(assess_channel(channels_, view_, 110).hosts.at(0).attention) << "it has missed the head";
    ++view_.sequence;
    channels_.rollouts.follow(view_);
    EXPECT_EQ(last().waves.size(), 1U);
    report("a", "healthy");
    EXPECT_EQ(last().outcome, "finished");
    ++view_.sequence;
    channels_.rollouts.follow(view_);
    EXPECT_EQ(channels_.rollouts.of(kName).size(), 1U);
}

TEST_F(Rollouts, AFailureOutlivesTheReturnAndLaterReleases) {
    send_head(2, State::kInProgress);
    report("a", "failed");
    send_head(1, State::kUndone);
    report("a", "healthy");
    send_head(3, State::kInProgress);
    send_head(4, State::kInProgress);
    const auto records = channels_.rollouts.of(kName);
    ASSERT_EQ(records.size(), 3U);
    EXPECT_EQ(records[0].outcome, "undone");
    EXPECT_EQ(records[0].returned_to, 1);
    EXPECT_EQ(records[0].failed.at(0).name, "a");
    EXPECT_EQ(records[1].outcome, "superseded");
}

TEST_F(Rollouts, AStolenKeysSequenceDoesNotEndTheHistory) {
    view_.sequence = channel::UsedNumbers::kMax;
    send_head(1, State::kSent);
    view_.sequence = 1;
    send_head(2, State::kSent);
    EXPECT_EQ(last().release, 2);
}

TEST_F(Rollouts, KeepsTheLastHundredAndTheLaterVersionOfEach) {
    for (int release = 1; release <= 101; ++release) send_head(release, State::kInProgress);
    Changes earlier;
    channels_.rollouts.take_changes(earlier);
    EXPECT_EQ(earlier.reports.size(), 100U);
    EXPECT_EQ(earlier.removed_reports.at(0).id, "1");
    EXPECT_FALSE(channels_.rollouts.conclude(kName, 100, 5));
    EXPECT_EQ(channels_.rollouts.conclude(kName, 101, 5).value().origin_bytes, 5);
    Changes later;
    channels_.rollouts.take_changes(later);
    Channels other;
    for (const Changes* const changes : {&later, &earlier})
        for (const ReportRecord& record : changes->reports) other.rollouts.merge(record);
    EXPECT_EQ(other.rollouts.of(kName), channels_.rollouts.of(kName));
}

}  // namespace
}  // namespace shoal::tracker
