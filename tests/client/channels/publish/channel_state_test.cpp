#include "client/channels/publish/channel_state.hpp"

#include <gtest/gtest.h>

#include "client/channels/publish/change_plan.hpp"

namespace shoal::client {
namespace {

/// The trackers keep releases 1 and 2, and the head names 2 with sequence 2.
class ChannelStateTest : public testing::Test {
  protected:
    ChannelStateTest() {
        state_.current = CurrentHead{{{{"cam", 2, 2, named(2).digest}}, std::nullopt}};
        state_.history = {2, named(2), {named(1), named(2)}, {2, 2}};
        state_.history.change = {channel::Change::Action::kPublish, channel::Change::State::kSent, named(2),
                                 named(1)};
    }

    static channel::ReleaseName named(std::uint8_t number) { return {number, {number}}; }
    HostStatus& add_host(const char* state, std::int64_t current, std::int64_t newest = 2,
                         std::int64_t sequence = 2) {
        return state_.hosts.emplace_back(
            HostStatus{"id", "name", {}, state, "", newest, sequence, 0, current});
    }

    ChannelState state_;
};

TEST_F(ChannelStateTest, WithoutReportsTheHeadsReleaseIsInUse) {
    EXPECT_EQ(stable_release(state_), named(2));
    add_host("silent", 1);
    EXPECT_EQ(stable_release(state_), named(2));
}

TEST_F(ChannelStateTest, AReleaseIsInUseOnceMostHostsRunIt) {
    add_host("fetching", 0);
    add_host("fetching", 1);
    add_host("healthy", 2);
    EXPECT_EQ(stable_release(state_), named(1));
    add_host("healthy", 2);
    EXPECT_EQ(stable_release(state_), named(2));
    add_host("failed", 1);
    EXPECT_EQ(stable_release(state_), named(1));
}

TEST_F(ChannelStateTest, AReleaseThatFailsItsHealthCheckLeadsToItsSignedPredecessor) {
    channel::SignedRelease release;
    release.release.number = 2;
    release.release.previous = named(1).digest;
    state_.current->said.head.head.digest = release.name().digest;
    state_.current->said.release = release;
    add_host("failed", 2);
    EXPECT_EQ(stable_release(state_), named(1));
}

TEST_F(ChannelStateTest, AHostThatOnlyRepeatsItsHealthCheckUsesItsRelease) {
    add_host("fetching", 1);
    add_host("healthy", 2);
    HostStatus& host = add_host("switched", 2);
    EXPECT_EQ(stable_release(state_), named(1));
    host.checked_at = 1;
    EXPECT_EQ(stable_release(state_), named(2));
}

TEST_F(ChannelStateTest, AWithdrawnReleaseIsNoWayBackUnlessTheRollbackHasFailed) {
    state_.current->said.head.head = {"cam", 3, 1, named(1).digest};
    state_.history.change = {channel::Change::Action::kRollback, channel::Change::State::kSent, named(1),
                             named(2)};
    HostStatus& host = add_host("behind", 2);
    EXPECT_EQ(stable_release(state_), named(1));
    host.state = "failed";
    host.newest = 1;
    EXPECT_EQ(stable_release(state_), named(2));
}

TEST_F(ChannelStateTest, HostsAreNeverReturnedToAReleaseOlderThanOneThatTheTrackersLack) {
    add_host("behind", 4, 4, 4);
    EXPECT_TRUE(state_.is_superseded());
    EXPECT_EQ(stable_release(state_), std::nullopt);
    EXPECT_EQ(state_.next_release(), 5);
    EXPECT_EQ(state_.next_sequence(), 5);
}

TEST_F(ChannelStateTest, AnotherReleaseWithTheSameNumberSupersedesTheHead) {
    add_host("healthy", 2).digest = named(2).digest;
    EXPECT_FALSE(state_.is_superseded());
    add_host("behind", 2).digest = named(9).digest;
    EXPECT_TRUE(state_.is_superseded());
}

TEST_F(ChannelStateTest, AnUnsignedReportCannotUseUpTheNumbers) {
    add_host("behind", 1, INT64_MAX, 2);
    add_host("behind", 1, 2, 1'000'000);
    EXPECT_EQ(state_.next_release(), 3);
    EXPECT_EQ(state_.next_sequence(), 3);
}

TEST_F(ChannelStateTest, NumbersContinueAfterAKeyIsReplaced) {
    state_ = {std::nullopt, {0, std::nullopt, {}, {7, 12}}, {}};
    EXPECT_EQ(state_.next_release(), 8);
    EXPECT_EQ(state_.next_sequence(), 13);
    EXPECT_EQ(state_.sequence_for_next_release(), 20) << "as if it followed no release";
}

TEST_F(ChannelStateTest, ARollbackThatWasSignedHereCoversTheReleasesThatTheTrackersLost) {
    state_ = {CurrentHead{{{{"cam", 4, 1, named(1).digest}}, std::nullopt}, false}, {}, {}};
    EXPECT_EQ(state_.next_release(), 4);
}

/// A tracker that awaits reports until its fourth status. Its head's sequence is the number of that status.
struct StartingTracker : ChannelControl {
    [[nodiscard]] const channel::Root& root() const override { return channel_root; }
    [[nodiscard]] std::optional<CurrentHead> current() const override {
        ++heads_read;
        return CurrentHead{{{{"cam", statuses_read, 1, {}}}, std::nullopt}};
    }
    [[nodiscard]] ChannelTrackers::History history() const override {
        ChannelTrackers::History status;
        status.awaits_reports = ++statuses_read < 4;
        return status;
    }
    [[nodiscard]] std::int64_t current_sequence() const override { return statuses_read; }
    [[nodiscard]] std::vector<HostStatus> hosts() const override { return {}; }
    [[nodiscard]] std::optional<channel::InfoHash> torrent_of(const channel::ReleaseName&) const override {
        return {};
    }
    [[nodiscard]] std::optional<channel::RolloutRecord> conclude(const channel::RolloutJob&) const override {
        return {};
    }
    void record(const channel::Change&) const override { ADD_FAILURE(); }
    void send_head(const channel::Change&, const std::optional<channel::Wave>&,
                   const std::optional<channel::InfoHash>&) const override {
        ADD_FAILURE();
    }

    channel::Root channel_root;
    mutable int heads_read = 0;
    mutable std::int64_t statuses_read = 0;
};

TEST(ReadState, ReadsTheHeadOnlyBeforeAndAfterItWaitsForReports) {
    const StartingTracker tracker;
    const StopSignal stop;
    int warnings = 0;
    const ChannelState state = read_state(tracker, stop, [&](const std::string&) { ++warnings; });
    EXPECT_EQ(state.current.value().said.head.head.sequence, 4);
    EXPECT_EQ(tracker.heads_read, 2);
    EXPECT_EQ(warnings, 1);
}

}  // namespace
}  // namespace shoal::client
