#include "client/channels/follow/follower.hpp"
#include "client/channels/follow/release_request.hpp"

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

using channel::Head;
using channel::Wave;
using channel::test::plain_root;
using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(FollowerTest, FetchesAReleaseAndSwitchesToIt) {
    start();
    EXPECT_EQ(state(), "waiting");
    say(head(1, 1));
    EXPECT_EQ(state(), "fetching");
    EXPECT_EQ(current(), "");
    serve();
    EXPECT_EQ(state(), "healthy");
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(std::filesystem::read_symlink(folder / "to" / "current"), "1") << "it may be moved as a whole";
    EXPECT_EQ(files.added.front().reuse, "");
    say(head(2, 2));
    EXPECT_EQ(current(), "v1");
    serve();
    EXPECT_EQ(current(), "v2");
    EXPECT_EQ(files.added.back().reuse, (folder / "to" / "1" / "v1").string())
        << "only what changed is fetched";
    EXPECT_EQ(files.calls, (std::vector<std::string>{"touched 1", "touched 2"}));
}

TEST_F(FollowerTest, WritesItsRecordTwiceUntilTheSwitchAndOnceAfterIt) {
    start();
    say(head(1, 1));
    serve();
    follower->tick();
    saves = 0;
    say(head(2, 2));
    serve();
    EXPECT_EQ(current(), "v2");
    EXPECT_EQ(saves, 2) << "before the daemon has its torrent, and when it is here";
    follower->tick();
    follower->tick();
    EXPECT_EQ(saves, 3);
}

TEST_F(FollowerTest, AReleaseIsCheckedBeforeTheSwitchAndToldAfterIt) {
    start(kBoth);
    say(head(1, 1));
    serve();
    ASSERT_TRUE(job);
    EXPECT_THAT(job->command, ElementsAre("try-it", "--fast"));
    EXPECT_EQ(job->environment["SHOAL_HOOK_PATH"], (folder / "to" / "1").string());
    EXPECT_EQ(job->environment["SHOAL_HOOK_RELEASE"], "1");
    EXPECT_EQ(current(), "");
    EXPECT_EQ(state(), "fetched");
    end_program(0);
    ASSERT_TRUE(job);
    EXPECT_THAT(job->command, ElementsAre("reload"));
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "switched");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, AReleaseThatFailsItsCheckIsNeverTheCurrentOne) {
    start(kBoth);
    say(head(1, 1));
    serve();
    end_program(0);
    end_program(0);
    say(head(2, 2));
    serve();
    end_program(3);
    EXPECT_FALSE(job);
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "failed");
    EXPECT_EQ(follower->view().why, "--check: try-it exited with code 3");
    start(kBoth);
    EXPECT_FALSE(job) << "it is not tried again after a restart";
    say(head(3, 2));
    EXPECT_FALSE(job) << "nor after a renewal";
}

TEST_F(FollowerTest, WhereTheSwitchFailsTheReleaseBeforeComesBackAndIsTold) {
    start(kBoth);
    say(head(1, 1));
    serve();
    end_program(0);
    end_program(0);
    say(head(2, 2));
    serve();
    end_program(0);
    EXPECT_EQ(current(), "v2");
    end_program(1);
    EXPECT_EQ(current(), "v1");
    ASSERT_TRUE(job);
    EXPECT_EQ(job->environment["SHOAL_HOOK_RELEASE"], "1");
    end_program(1);
    EXPECT_FALSE(job) << "there is nothing behind it to go back to";
    EXPECT_EQ(current(), "v1");
    EXPECT_THAT(follower->view().why, HasSubstr("--on-switch"));
}

TEST_F(FollowerTest, AFirstReleaseThatFailsItsSwitchStays) {
    start({"", "reload", 5, ""});
    say(head(1, 1));
    serve();
    end_program(1);
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "failed");
    EXPECT_FALSE(job);
    start(hooks);
    say(head(2, 1));
    EXPECT_EQ(state(), "failed") << "a renewal does not make it healthy";
    follower->change(root_file(channel::test::plain_root()), {}, hooks, Placement::kLink);
    EXPECT_EQ(state(), "switched");
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, GoesBackWithoutADownloadAndWithoutACheck) {
    start(kBoth);
    for (std::int64_t number = 1; number <= 2; ++number) {
        say(head(number, number));
        serve();
        end_program(0);
        end_program(0);
    }
    say(head(3, 1));
    EXPECT_EQ(current(), "v1");
    EXPECT_FALSE(wish);
    EXPECT_THAT(job.value().command, ElementsAre("reload"));
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, ANewHeadEndsWhatIsUnderWayForAnother) {
    start(kBoth);
    say(head(1, 1));
    serve();
    end_program(0);
    end_program(0);
    say(head(2, 2));
    serve();
    ASSERT_TRUE(job) << "the check of a bad release, say, that hangs";
    say(head(3, 1));
    EXPECT_FALSE(job);
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "healthy");
    say(head(4, 3));
    follower->take_package(channel::write_package(release(3).release, release(3).manifest), "the tracker");
    EXPECT_EQ(files.table.size(), 3u);
    say(head(6, 4));  // it has missed a rollback
    follower->take_package(channel::write_package(release(4).release, release(4).manifest), "the tracker");
    EXPECT_EQ(files.table.size(), 3u) << "release 4 takes the place of release 3";
    EXPECT_FALSE(files.find(hash_of(release(3).release.release)))
        << "half of a release that nobody wants any more is removed";
    EXPECT_FALSE(std::filesystem::exists(folder / "to" / "3"));
}

TEST_F(FollowerTest, KeepsThePeersOfAnOvertakenReleaseUntilTheNewOneIsKnown) {
    start();
    say(head(1, 1));
    follower->take_package(channel::write_package(release(1).release, release(1).manifest), "the tracker");
    rest();
    say(head(2, 2));
    ASSERT_EQ(files.table.size(), 1u);
    follower->take_release(release(2).release, {"10.0.0.2:6881"});
    ASSERT_EQ(files.table.size(), 1u);
    EXPECT_EQ(files.table.begin()->second.view.hash, hash_of(release(2).release.release));
}

TEST_F(FollowerTest, AHostWhoseWaveHasNotComeFetchesAndWaits) {
    start();
    say(head(1, 1));
    serve();
    Head wave = head(2, 2);
    wave.wave = Wave{0, {"canary"}, release(1).release.name()};
    say(wave);
    serve();
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "fetched");
    follower->change(root_file(plain_root()), {"canary"}, {}, Placement::kLink);
    EXPECT_EQ(current(), "v2");
    wave.sequence = 3;
    wave.wave->labels = {"other"};
    say(wave);
    EXPECT_EQ(current(), "v1") << "who is not in the wave any more goes back";
    wave.sequence = 4;
    wave.wave->share = channel::kBuckets;
    say(wave);
    EXPECT_EQ(current(), "v2");
}

TEST_F(FollowerTest, AFirstReleaseWaitsForItsWaveToo) {
    start();
    Head wave = head(1, 1);
    wave.wave = Wave{0, {"canary"}, {}};
    say(wave);
    serve();
    EXPECT_EQ(current(), "");
    EXPECT_EQ(state(), "fetched");
    follower->change(root_file(plain_root()), {"canary"}, {}, Placement::kLink);
    EXPECT_EQ(current(), "v1");
}

TEST_F(FollowerTest, AHeadThatOnlyVouchesForTheReleaseLetsItsCheckGoOn) {
    start(kBoth);
    say(head(1, 1));
    serve();
    ASSERT_TRUE(job);
    job->environment["ours"] = "yes";
    say(head(2, 1));
    ASSERT_TRUE(job);
    EXPECT_EQ(job->environment.count("ours"), 1u);
    end_program(0);
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(FollowerTest, KilledRightAfterTheSwitchItKnowsWhatWasUsedLast) {
    start(kBoth);
    for (std::int64_t number = 1; number <= 2; ++number) {
        say(head(number, number));
        serve();
        end_program(0);
        if (number == 1) end_program(0);
    }
    say(head(4, 3));
    serve();
    const std::string before = saved;
    end_program(0);
    EXPECT_EQ(current(), "v3");
    saved = before;  // the link was replaced, and nothing written after that
    start(kBoth);
    ASSERT_TRUE(job);
    EXPECT_THAT(job->command, ElementsAre("reload"));
    end_program(0);
    EXPECT_EQ(state(), "healthy");
    say(head(5, 4));
    serve();
    end_program(0);
    end_program(1);
    EXPECT_EQ(current(), "v3") << "the one before, not an older one";
}

TEST_F(FollowerTest, GoesOnWhereverItWasKilled) {
    start(kBoth);
    say(head(1, 1));
    serve();
    end_program(0);
    end_program(0);
    say(head(2, 2));
    start(kBoth);
    say(head(2, 2));  // it comes again: nothing was done about it
    serve();
    start(kBoth);
    ASSERT_TRUE(job) << "its check had not ended";
    end_program(0);
    EXPECT_EQ(current(), "v2");
    job.reset();
    start(kBoth);
    ASSERT_TRUE(job) << "nobody knows whether they were told";
    EXPECT_THAT(job->command, ElementsAre("reload"));
    end_program(0);
    start(kBoth);
    EXPECT_FALSE(job);
    EXPECT_EQ(state(), "healthy");
}

/// Release 1 is current, and release 3 has appeared during the download of release 2.
class BegunReleaseTest : public FollowerTest {
  protected:
    void begin(const FollowHooks& with = {}) {
        start(with);
        say(head(1, 1));
        serve();
        while (job) end_program(0);
        say(head(2, 2));
        wish.reset();
        follower->take_package(channel::write_package(release(2).release, release(2).manifest),
                               "the tracker");
        say(head(3, 3));
    }
    void finish() {
        files.complete(2);
        follower->look();
        written.reset();
        follower->written_out();
    }
};

TEST_F(BegunReleaseTest, IsFinishedWhileItReceivesDataAndThenTheNewestFollows) {
    begin();
    for (std::int64_t number = 4; number <= 6; ++number) {
        ++files.table.at(2).view.downloaded;
        rest();
        say(head(number, number));
    }
    EXPECT_FALSE(wish);
    finish();
    EXPECT_EQ(current(), "v2");
    serve();
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 2, 6));
    EXPECT_EQ(state(), "healthy");
}

TEST_F(BegunReleaseTest, ALongDownloadIsSkippedOnlyOnce) {
    begin();
    files.table.at(2).view.rate_down = 1;
    follower->look();
    ASSERT_EQ(std::exchange(wish, {}), release(3).release.name());
    follower->take_package(channel::write_package(release(3).release, release(3).manifest), "the tracker");
    files.table.at(fetching()).view.rate_down = 1;
    say(head(4, 4));
    follower->look();
    serve();
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 3, 4));
}

TEST_F(BegunReleaseTest, IsAbandonedForAReleaseWhoseFilesAreHere) {
    begin();
    files.table.at(2).view.rate_down = 100;
    follower->look();
    ASSERT_EQ(std::exchange(wish, {}), release(3).release.name());
    const std::string package = channel::write_package(release(3).release, release(3).manifest);
    follower->compare_with(package, "the tracker");
    EXPECT_FALSE(wish) << "without the current release's manifest, the whole size counts";
    files.manifest_files[1] = folder / "first.torrent";
    std::ofstream(files.manifest_files[1]) << release(1).manifest;
    follower->compare_with(package, "the tracker");
    EXPECT_EQ(wish, release(3).release.name());
}

TEST_F(BegunReleaseTest, IsAbandonedWithoutData) {
    begin();
    rest();
    serve();
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 3));
}

TEST_F(BegunReleaseTest, IsAbandonedAfterARollback) {
    begin();
    say(head(4, 1));
    serve();
    EXPECT_THAT(follower->view().kept, ElementsAre(1));
}

TEST_F(BegunReleaseTest, IsAbandonedAfterANewRoot) {
    begin();
    channel::Root next = plain_root();
    ++next.version;
    ASSERT_TRUE(follower->take_root(root_file(next)));
    serve();
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 3));
}

TEST_F(BegunReleaseTest, ItsFailedSwitchIsUndoneAndDoesNotRejectTheNewest) {
    begin({"", "reload", 5, ""});
    finish();
    end_program(1);
    EXPECT_EQ(current(), "v1");
    end_program(0);
    serve();
    end_program(0);
    EXPECT_EQ(current(), "v3");
    EXPECT_EQ(state(), "healthy");
}

}  // namespace
}  // namespace shoal::daemon
