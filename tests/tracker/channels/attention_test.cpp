#include "tracker/channels/attention.hpp"

#include <gtest/gtest.h>

#include "common/text/hex.hpp"
#include "tests/tracker/channels/followers.hpp"

namespace shoal::tracker {
namespace {

class Attention : public testing::Test {
  protected:
    Attention() {
        view_.name = kName;
        view_.package = shared_bytes({});
        view_.release.number = view_.sequence = 1;
        view_.root_expires = view_.head_expires = 100'000'000;
    }
    ListedHost assess(const FollowerReport& report, std::int64_t now = 100) {
        channels_.followers.report(report);
        return assess_channel(channels_, view_, now).hosts.at(0);
    }
    std::string problems(std::int64_t now) {
        std::string kinds;
        for (const Problem& problem : assess_channel(channels_, view_, now).problems) kinds += problem.kind;
        return kinds;
    }

    Channels channels_;
    ChannelView view_;
};

TEST_F(Attention, AHostIsHealthyOnlyOnTheCurrentReleaseAndWhileItReports) {
    FollowerReport host = follower("a");
    host.interval = 15;
    host.digest = hex(channel::view(view_.digest));
    EXPECT_FALSE(assess(host, 129).stale);
    EXPECT_TRUE(assess(host, 130).stale);
    EXPECT_EQ(assess(host, 144).state, "healthy");
    EXPECT_EQ(assess(host, 145).state, "silent");
    host.digest = std::string(64, 'a');
    EXPECT_EQ(assess(host).state, "behind");
    host.digest.clear();
    view_.release.number = view_.sequence = 2;
    EXPECT_EQ(assess(host).state, "behind");
    host.newest = host.sequence = 3;
    EXPECT_EQ(assess(host).state, "behind") << "its release is not the channel's";
    EXPECT_TRUE(assess(host).attention);
}

TEST_F(Attention, NormalWaitingIsNoAlarm) {
    FollowerReport host = follower("a", "fetching");
    host.percent = host.bytes_per_second = 0;
    host.cause = "peers";
    host.bottleneck = "no peer yet";
    EXPECT_FALSE(assess(host, 109).attention);
    EXPECT_TRUE(assess(host, 110).attention);
    EXPECT_EQ(assess(host, 110).why, "no peer yet");
    host.cause = "rationed";
    EXPECT_FALSE(assess(host, 110).attention);
    EXPECT_FALSE(assess(follower("a", "fetched"), 200).attention) << "its check runs";
    host = follower("a", "switched");
    host.why = "--health: exited with code 1";
    EXPECT_FALSE(assess(host, 200).attention) << "its service warms up";
    EXPECT_EQ(assess_channel(channels_, view_, 200).verdict, "rolling out");
    host.state = "failed";
    EXPECT_TRUE(assess(host).attention);
}

TEST_F(Attention, AHostThatWaitsForItsWaveIsHealthyAndStaged) {
    view_.release.number = view_.sequence = 2;
    view_.wave = channel::Wave{0, {}, channel::ReleaseName{}};
    FollowerReport host = follower("a", "fetched", 2);
    host.current = 1;
    EXPECT_TRUE(assess(host).is_healthy());
    EXPECT_EQ(assess_channel(channels_, view_, 100).verdict, "staged");
    host.why = "--health: the release in use fails";
    EXPECT_FALSE(assess(host).is_healthy());
    host.why.clear();
    host.current = 0;
    EXPECT_FALSE(assess(host).staged);
    host.current = 1;
    host.labels = view_.wave->labels = {"canary"};
    EXPECT_FALSE(assess(host).staged);
}

TEST_F(Attention, AProblemOfTheHostShowsInItsChannelsButIsNotTheReleases) {
    HostReport machine;
    machine.host = "a";
    machine.problem = "the state cannot be written";
    machine.affects_channels = true;
    channels_.hosts.report(machine);
    const ListedHost host = assess(follower("a"));
    EXPECT_EQ(host.state, "failed");
    EXPECT_EQ(host.why, machine.problem);
    EXPECT_EQ(host.release_state, "healthy");
    EXPECT_EQ(problems(100), "hosts");
}

TEST_F(Attention, AProblemOfAnotherTorrentShowsOnlyInTheFleet) {
    HostReport machine;
    machine.host = "a";
    machine.problem = "clips: is missing";
    channels_.hosts.report(machine);
    EXPECT_EQ(assess(follower("a")).state, "healthy");
    EXPECT_EQ(problems(100), "");
    EXPECT_EQ(assess_fleet(channels_, 100).at(0).problem, machine.problem);
}

TEST_F(Attention, ADeadWatcherAndAnExpiredHeadAreProblems) {
    WatcherReport watcher;
    watcher.channel = kName;
    watcher.interval = 15;
    channels_.watchers.report(watcher);
    EXPECT_EQ(problems(44), "");
    EXPECT_EQ(problems(45), "watcher");
    watcher.stopped = true;
    channels_.watchers.report(watcher);
    view_.head_expires = 50;
    EXPECT_EQ(problems(49), "");
    EXPECT_EQ(problems(50), "head");
}

}  // namespace
}  // namespace shoal::tracker
