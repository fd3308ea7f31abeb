#include "tracker/channels/channel_feed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "tests/channel/channel_fixture.hpp"
#include "tests/tracker/channels/followers.hpp"

/// Two trackers that hear of each other's channels, without anything between them.
namespace shoal::tracker {
namespace {

using channel::test::key;
using channel::test::kNow;
using Outcome = ChannelAnswer::Outcome;

struct Side {
    Channels channels;
    ChannelFeed feed{channels};

    Side() { feed.share(); }
    /// @return records that travelled
    std::size_t tell(Side& to) {
        Changes changes;
        feed.for_trackers().take_changes(changes);
        for (const std::string& name : changes.removed_channels) to.feed.remove(name);
        for (const ChannelRecord& record : changes.channels) to.feed.merge(record, changes.releases);
        for (const ReportRecord& record : changes.reports) to.feed.merge(record);
        for (const EventRecord& record : changes.events) to.feed.merge(record);
        return changes.size();
    }
    [[nodiscard]] std::int64_t sequence() const {
        const auto view = channels.table.find(kName);
        return view ? view->sequence : -1;
    }
};

class ChannelFeedTest : public testing::Test {
  protected:
    ChannelFeedTest() { one.channels.table.put_root(first_file()); }
    /// Until nobody has news; that must come soon.
    void exchange() {
        constexpr int kRounds = 5;
        int rounds = 0;
        while (one.tell(two) + two.tell(one) > 0)
            ASSERT_LT(++rounds, kRounds) << "they tell each other the same";
    }

    Side one;
    Side two;
};

TEST_F(ChannelFeedTest, TheHighestSequenceWinsEverywhere) {
    one.channels.table.publish(kName, publication(1), kNow);
    exchange();
    EXPECT_EQ(two.sequence(), 1);
    EXPECT_EQ(two.channels.table.publish(kName, publication(3, 3000), kNow).outcome, Outcome::kTaken);
    EXPECT_EQ(one.channels.table.publish(kName, publication(2, 2000), kNow).outcome, Outcome::kTaken);
    exchange();
    for (const Side* side : {&one, &two}) {
        EXPECT_EQ(side->sequence(), 3);
        EXPECT_EQ(side->channels.table.find(kName)->release.size, 3000);
        EXPECT_EQ(side->channels.table.find(kName)->releases.back().published_at, kNow);
    }
}

TEST_F(ChannelFeedTest, TwoPublishersAtTwoTrackersAreNotToldForEver) {
    exchange();
    one.channels.table.publish(kName, publication(1, 1000), kNow);
    two.channels.table.publish(kName, publication(1, 2000), kNow);
    exchange();
    one.channels.table.publish(kName, publication(2, 3000), kNow);
    exchange();
    EXPECT_EQ(two.channels.table.find(kName)->release.size, 3000) << "the next release ends it";
}

TEST_F(ChannelFeedTest, ANewRootTakesAwayWhatItsKeysHaveNotSigned) {
    one.channels.table.publish(kName, publication(1), kNow);
    exchange();
    channel::Root next = channel::test::plain_root();
    next.version = 2;
    next.publish_keys = next.head_keys = {key(3).public_key()};
    ASSERT_EQ(two.channels.table.put_root(file_of(next, {key(1)})).outcome, Outcome::kTaken);
    exchange();
    EXPECT_EQ(one.channels.table.find(kName)->root_version, 2);
    EXPECT_EQ(one.channels.table.find(kName)->package, nullptr);
}

TEST_F(ChannelFeedTest, TheLaterReportOfAHostCounts) {
    exchange();
    FollowerReport host = follower("1", "fetching");
    one.channels.followers.report(host);
    host.state = "healthy";
    host.seen_at = 101;
    two.channels.followers.report(host);
    exchange();
    for (const Side* side : {&one, &two}) {
        ASSERT_EQ(side->channels.followers.of(kName).size(), 1u);
        EXPECT_EQ(side->channels.followers.of(kName).front().state, "healthy");
    }
    for (const char* const state : {"switched", "healthy", "fetching"}) {
        host.state = state;
        one.channels.followers.report(host);
        exchange();
        EXPECT_EQ(two.channels.followers.of(kName).front().state, state) << "all within a second";
    }
    host.seen_at += 600;
    one.channels.followers.report(host);
    exchange();
    EXPECT_EQ(two.channels.followers.of(kName).front().seen_at, 701)
        << "it is still there, which is news too";
}

TEST_F(ChannelFeedTest, ReportsDoNotPileUpWhileTheDatabaseTakesNone) {
    exchange();
    one.channels.followers.report(follower("quiet"));
    FollowerReport host = follower("loud", "fetching");
    for (host.sequence = 1; host.sequence <= 100; ++host.sequence) {
        one.channels.followers.report(host);
        exchange();
    }
    for (Side* side : {&one, &two}) {
        Changes waiting;
        side->feed.take_changes(waiting);
        ASSERT_THAT(waiting.reports, testing::SizeIs(testing::AllOf(testing::Ge(2u), testing::Le(4u))));
        EXPECT_THAT(waiting.reports, testing::Contains(testing::Field(&ReportRecord::id, "quiet")));
        EXPECT_THAT(waiting.reports.back().json, testing::HasSubstr(R"("sequence":100,)"));
    }
}

TEST(ChannelFeed, DropsChangesForOtherTrackersBeyondTheDocumentedNumber) {
    Channels channels;
    ChannelFeed feed(channels);
    feed.share();
    const auto queued_of = [&](int events) {
        for (int event = 0; event < events; ++event) channels.log.add({"camera", event, "", ""});
        Changes changes;
        feed.for_trackers().take_changes(changes);
        return changes.size();
    };
    EXPECT_EQ(queued_of(100'000), 100'000u);
    EXPECT_EQ(queued_of(100'001), 0u);
}

TEST_F(ChannelFeedTest, AnEventIsWrittenDownOnceAndInOrder) {
    exchange();
    two.channels.log.add({kName, 102, "10.0.0.2", "later"});
    one.channels.log.add({kName, 101, "10.0.0.1", "earlier"});
    exchange();
    one.feed.share();
    exchange();
    for (const Side* side : {&one, &two})
        EXPECT_THAT(side->channels.log.of(kName),
                    testing::ElementsAre(testing::Field(&EventRecord::what, "earlier"),
                                         testing::Field(&EventRecord::what, "later")));
}

TEST_F(ChannelFeedTest, ARemovedChannelGoesEverywhereAndMayComeBack) {
    one.channels.table.publish(kName, publication(1), kNow);
    exchange();
    ASSERT_TRUE(one.channels.table.remove(kName));
    exchange();
    EXPECT_EQ(two.sequence(), -1);
    ASSERT_EQ(one.channels.table.put_root(first_file()).outcome, Outcome::kTaken);
    exchange();
    EXPECT_EQ(two.sequence(), 0);
    ASSERT_TRUE(two.channels.table.remove(kName));
    exchange();
    EXPECT_EQ(one.sequence(), -1) << "also by the one that heard of the first removal";
}

TEST_F(ChannelFeedTest, WhatWasHeardIsNotToldAgain) {
    one.channels.table.publish(kName, publication(1), kNow);
    one.channels.followers.report(follower("1"));
    one.channels.log.add({kName, 101, "10.0.0.1", "release 1"});
    EXPECT_GT(one.tell(two), 0u);
    EXPECT_EQ(two.tell(one), 0u) << "it could come behind the channel's removal";
    Changes written;
    two.feed.take_changes(written);
    EXPECT_EQ(written.channels.size(), 1u);
    EXPECT_EQ(written.reports.size(), 1u);
    EXPECT_EQ(written.events.size(), 1u);
}

TEST_F(ChannelFeedTest, TheDatabaseGetsOneChangeForWhatChangedTwice) {
    one.channels.table.publish(kName, publication(1), kNow);
    Changes told;
    one.feed.for_trackers().take_changes(told);
    one.channels.table.remove(kName);
    Changes written;
    one.feed.take_changes(written);
    EXPECT_THAT(written.removed_channels, testing::ElementsAre(kName));
    EXPECT_TRUE(written.channels.empty()) << "removals come before records: it would be there again";
    EXPECT_TRUE(written.releases.empty());
}

}  // namespace
}  // namespace shoal::tracker
