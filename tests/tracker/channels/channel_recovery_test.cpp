#include "tracker/channels/channel_recovery.hpp"

#include <gtest/gtest.h>

#include "channel/ed25519.hpp"
#include "common/text/hex.hpp"
#include "tests/tracker/channels/followers.hpp"
#include "tracker/channels/channel_table.hpp"

namespace shoal::tracker {
namespace {

/// A tracker that was restored from a backup with release 1.
class RestoredTracker : public testing::Test {
  protected:
    using Result = ChannelAnswer::Outcome;

    RestoredTracker() {
        table_.put_root(first_file());
        table_.publish(kName, whole(1, 1), channel::test::kNow);
    }

    static channel::Publication made(std::int64_t number, std::int64_t sequence, std::uint8_t key = 2) {
        channel::Release release = release_of(manifest_of(number));
        release.number = number;
        if (number > 1) release.previous = made(number - 1, 1).head.head.digest;
        const channel::SignedRelease signed_release = channel::sign_release(release, channel::test::key(2));
        return {channel::sign_head(channel::test::head_of(signed_release, sequence), channel::test::key(key)),
                signed_release, manifest_of(number)};
    }
    static std::string whole(std::int64_t number, std::int64_t sequence) {
        return channel::write_publication(made(number, sequence));
    }
    Result recover(std::int64_t number, std::int64_t sequence, std::uint8_t key = 2) {
        return table_.recover(kName, channel::write_head(made(number, sequence, key).head)).outcome;
    }
    Result complete(std::int64_t number) {
        return table_
            .complete(kName, channel::write_package(made(number, 1).release, manifest_of(number)),
                      channel::test::kNow)
            .outcome;
    }
    [[nodiscard]] ChannelView view() const { return table_.find(kName).value(); }

    ChannelTable table_;
};

TEST_F(RestoredTracker, TakesAFollowersHeadAndThenItsReleaseAndThePreviousOne) {
    EXPECT_EQ(recover(3, 3), Result::kTaken);
    EXPECT_EQ(view().package, nullptr) << "new hosts must not get the outdated release";
    EXPECT_EQ(view().used, (channel::UsedNumbers{3, 3}));
    EXPECT_EQ(table_.publish(kName, whole(2, 2), channel::test::kNow).outcome, Result::kBehind);
    EXPECT_EQ(complete(3), Result::kTaken);
    EXPECT_EQ(view().missing_release(), made(2, 2).head.head.digest) << "a rollback needs it";
    EXPECT_EQ(complete(2), Result::kTaken);
    EXPECT_EQ(view().missing_release(), std::nullopt);
    EXPECT_EQ(view().release.number, 3);
}

TEST_F(RestoredTracker, NeedsOnlyTheHeadOfAReleaseThatItKeeps) {
    EXPECT_EQ(recover(1, 4), Result::kTaken);
    EXPECT_EQ(view().release.number, 1);
    EXPECT_EQ(view().used, (channel::UsedNumbers{3, 4})) << "the two missed heads may have had new releases";
}

TEST_F(RestoredTracker, CountsTheNumberOfAReleaseThatItKnowsOnlyFromItsRollback) {
    using channel::Change;
    const channel::SignedHead head = made(1, 6).head;
    ASSERT_EQ(table_.point(kName, channel::write_head(head), channel::test::kNow).outcome, Result::kTaken);
    const Change rollback{
        .action = Change::Action::kRollback, .desired = head.head.newest(), .replaces = 4, .sequence = 6};
    table_.record_change(kName, channel::sign_change(rollback, kName, channel::test::key(2)));
    EXPECT_EQ(view().used, (channel::UsedNumbers{4, 6}));
}

TEST_F(RestoredTracker, TrustsOnlyALaterHeadWithAValidSignature) {
    EXPECT_EQ(recover(9, 9, 3), Result::kRefused);
    EXPECT_EQ(recover(2, 1), Result::kRefused);
    EXPECT_EQ(table_.recover(kName, "junk").outcome, Result::kRefused);
    EXPECT_EQ(view().used, (channel::UsedNumbers{1, 1}));
    EXPECT_EQ(view().release.number, 1);
}

TEST_F(RestoredTracker, TakesNoReleaseThatItHasNotAskedFor) {
    EXPECT_EQ(complete(2), Result::kBehind);
    recover(3, 3);
    EXPECT_EQ(complete(4), Result::kRefused);
}

TEST_F(RestoredTracker, RemembersItsNumbersAfterAKeyIsReplacedAndARestart) {
    table_.publish(kName, whole(5, 8), channel::test::kNow);
    channel::Root next = channel::test::plain_root();
    next.version = 2;
    next.publish_keys = next.head_keys = {channel::test::key(3).public_key()};
    ASSERT_EQ(table_.put_root(file_of(next, {channel::test::key(1)})).outcome, Result::kTaken);
    ASSERT_TRUE(view().releases.empty());
    Changes changes;
    table_.take_changes(changes);
    ChannelTable restarted;
    restarted.restore(changes.channels.at(0));
    EXPECT_EQ(restarted.all().at(0).used, (channel::UsedNumbers{5, 8}));
}

std::vector<channel::FollowerReport> reported_at(std::int64_t time, std::int64_t sequence = 1) {
    return {follower("id", "healthy", sequence, time)};
}

TEST(ChannelRecovery, AHostWithoutAHeadConfirmsNothingAndDelaysNoFirstRelease) {
    const ChannelRecovery recovery(100);
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(101, 0), 102));
    EXPECT_TRUE(recovery.awaits_reports("a", {reported_at(101, 0).front(), reported_at(50, 0).front()}, 102));
}

TEST(ChannelRecovery, AwaitsTheFirstReportOnlyOfAChannelWithFollowers) {
    ChannelRecovery recovery(100);
    EXPECT_FALSE(recovery.awaits_reports("a", {}, 100));
    EXPECT_TRUE(recovery.awaits_reports("a", reported_at(50), 115));
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(101), 115))
        << "a tracker that shares Redis has heard one";
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(50), 116));
    recovery.report_refused("a", 500);
    EXPECT_TRUE(recovery.awaits_reports("a", {}, 510));
    recovery.report_taken("a", false, 510);
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(50), 510));
}

TEST(ChannelRecovery, AwaitsTheOtherFollowersIfTheFirstHasALaterHead) {
    ChannelRecovery recovery(100);
    recovery.report_taken("a", true, 101);
    EXPECT_TRUE(recovery.awaits_reports("a", reported_at(101), 107));
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(101), 108));
    recovery.report_taken("a", true, 500);
    EXPECT_FALSE(recovery.awaits_reports("a", reported_at(500), 500))
        << "a report may overtake a publication";
}

TEST(ChannelRecovery, AsksOneFollowerAtATimeForARelease) {
    ChannelRecovery recovery(100);
    EXPECT_FALSE(recovery.has_asked_for_release("a", 100));
    EXPECT_TRUE(recovery.may_ask_for_release("a", 100));
    EXPECT_FALSE(recovery.may_ask_for_release("a", 101));
    EXPECT_TRUE(recovery.has_asked_for_release("a", 101));
    EXPECT_TRUE(recovery.may_ask_for_release("a", 102));
}

}  // namespace
}  // namespace shoal::tracker
