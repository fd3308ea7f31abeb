#include "client/channels/follow/release_fetch.hpp"

#include <gmock/gmock.h>

#include <cerrno>
#include <exception>
#include <utility>
#include <vector>

#include "client/channels/follow/release_request.hpp"
#include "common/base/error.hpp"
#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// How a release comes, seen from the follower that asks for it.
class ReleaseFetchTest : public FollowerTest {
  protected:
    /// Three releases are here, and the content of the next one is on its way.
    void fetch_fourth() {
        start();
        for (std::int64_t number = 1; number <= 3; ++number) {
            say(head(number, number));
            serve();
        }
        say(head(4, 4));
        follower->take_package(channel::write_package(release(4).release, release(4).manifest),
                               "the tracker");
    }
};

TEST_F(ReleaseFetchTest, MakesRoomWhereTheDiskIsFull) {
    fetch_fourth();
    TorrentView& torrent = files.table.at(4).view;
    torrent.trouble = TroubleKind::kLocal;
    torrent.trouble_reason = TroubleReason::kDiskFull;
    torrent.missing_space = 1;
    torrent.trouble_text = "No space left on device";
    follower->look();
    EXPECT_EQ(follower->view().why, "No space left on device");
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 3)) << "the current one and the one before";
    torrent.trouble = TroubleKind::kNone;
    wish.reset();
    serve();
    EXPECT_EQ(current(), "v4");
}

TEST_F(ReleaseFetchTest, MakesRoomWhereThereIsNoneForWhatIsFetched) {
    fetch_fourth();
    files.complete(fetching());
    follower->look();
    ASSERT_TRUE(std::exchange(written, {}));
    follower->written_out(std::make_exception_ptr(file_error("v4", EDQUOT)));
    EXPECT_THAT(follower->view().why, HasSubstr("quota")) << "a quota is a disk that is full";
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 3));
}

/// The host runs release 1, and has asked for the manifest of release 2, which is too large for its disk.
class TooLargeReleaseTest : public FollowerTest {
  protected:
    TooLargeReleaseTest() {
        start();
        say(head(1, 1));
        serve();
        say(head(2, 2));
    }
    TorrentNumber begin_download(std::int64_t number) {
        EXPECT_EQ(std::exchange(wish, {}), release(number).release.name());
        follower->take_package(channel::write_package(release(number).release, release(number).manifest),
                               "the tracker");
        return files.table.rbegin()->first;
    }
    void find_too_large(std::int64_t number) {
        TorrentView& torrent = files.table.at(begin_download(number)).view;
        torrent.trouble = TroubleKind::kLocal;
        torrent.trouble_reason = TroubleReason::kDiskFull;
        torrent.missing_space = 1U << 30;
        torrent.trouble_text = "No space left for release " + std::to_string(number);
        follower->look();
    }
    void stage_third() {
        channel::Head staged = head(3, 3);
        staged.wave = channel::Wave{0, {}, release(2).release.name()};
        say(staged);
    }
};

TEST_F(TooLargeReleaseTest, DoesNotFailAStagedCorrection) {
    find_too_large(2);
    EXPECT_EQ(state(), "failed");
    stage_third();
    EXPECT_EQ(state(), "fetching");
    rest();
    EXPECT_EQ(state(), "fetching");
    files.complete(begin_download(3));
    follower->look();
    follower->written_out();
    EXPECT_EQ(state(), "fetched");
}

TEST_F(TooLargeReleaseTest, AStagedReleaseThatIsAlsoTooLargeKeepsItsFailure) {
    find_too_large(2);
    stage_third();
    rest();
    find_too_large(3);
    EXPECT_EQ(state(), "failed");
    rest();
    EXPECT_EQ(state(), "failed");
    EXPECT_EQ(follower->view().why, "No space left for release 3");
}

TEST_F(TooLargeReleaseTest, DoesNotFailTheReleaseThatHasSupersededIt) {
    say(head(3, 3));
    find_too_large(2);
    EXPECT_EQ(state(), "fetching");
    EXPECT_EQ(wish, release(3).release.name());
}

TEST_F(ReleaseFetchTest, GetsACopyOfItsOwnOfWhatTheDaemonHasElsewhere) {
    start();
    AddRequest publishers;
    publishers.manifest = release(1).manifest;
    publishers.folder = folder.path().string();
    files.add(publishers);
    files.complete(1);
    say(head(1, 1));
    serve();
    EXPECT_EQ(current(), "v1");
    ASSERT_EQ(files.table.size(), 2U);
    EXPECT_NE(files.table.at(2).view.folder, publishers.folder);
}

TEST_F(ReleaseFetchTest, WithoutATrackerTheManifestComesFromPeers) {
    start();
    say(head(1, 1));
    const channel::SignedRelease one = release(1).release;
    EXPECT_TRUE(follower->asks_for(one.name()));
    follower->package_failed("it is away");
    follower->take_release(release(2).release, {});
    EXPECT_TRUE(files.added.empty()) << "nobody wants that one";
    follower->take_release(one, {"10.0.0.7:6881"});
    ASSERT_EQ(files.added.size(), 1u);
    EXPECT_THAT(files.added.front().magnet,
                testing::AllOf(HasSubstr("xt=urn:btih:" + hash_of(one.release)), HasSubstr("10.0.0.7")));
    wish.reset();
    start();
    EXPECT_EQ(state(), "fetching") << "a restart goes on with it";
    serve();
    EXPECT_EQ(state(), "healthy");
    EXPECT_EQ(current(), "v1");
}

TEST_F(ReleaseFetchTest, AsksForAManifestAgainSoonAndThenLessOften) {
    start();
    say(head(1, 1));
    std::vector<std::int64_t> waits;
    for (const std::int64_t begin = files.clock; files.clock < begin + 40; ++files.clock) {
        follower->tick();
        if (!wish) continue;
        waits.push_back(files.clock - begin);
        wish.reset();
        follower->package_failed("it is away");
    }
    EXPECT_EQ(waits, (std::vector<std::int64_t>{0, 1, 3, 7, 15, 25, 35}));
}

TEST_F(ReleaseFetchTest, AsksAgainAlthoughTheClockWasSetBack) {
    start();
    say(head(1, 1));
    wish.reset();
    follower->package_failed("it is away");
    files.clock_shift = -86400;
    ++files.clock;
    follower->tick();
    EXPECT_TRUE(wish);
}

TEST_F(ReleaseFetchTest, StartsFromContentThatCameAlong) {
    start();
    say(head(1, 1));
    follower->take_package(channel::write_package(release(1).release, release(1).manifest), "a bundle",
                           "/media/disk/v1");
    EXPECT_EQ(files.added.front().reuse, "/media/disk/v1");
}

}  // namespace
}  // namespace shoal::daemon
