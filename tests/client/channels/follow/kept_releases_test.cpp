#include "client/channels/follow/kept_releases.hpp"

#include <gmock/gmock.h>
#include <sys/file.h>

#include <string>

#include "common/posix/file_io.hpp"
#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

using channel::Head;
using channel::test::plain_root;
using testing::ElementsAre;

/// What a follower keeps of its channel, and what it finds changed.
class KeptReleasesTest : public FollowerTest {};

TEST_F(KeptReleasesTest, NobodyWritesToARelease) {
    start();
    say(head(1, 1));
    serve();
    for (const char* const path : {"1", "1/v1"}) {
        const auto mode = std::filesystem::status(folder / "to" / path).permissions();
        using std::filesystem::perms;
        EXPECT_EQ(mode & (perms::owner_write | perms::group_write | perms::others_write), perms::none);
    }
}

TEST_F(KeptReleasesTest, KeepsAsManyReleasesAsTheChannelSaysButNeverDropsWhatIsUsed) {
    start();
    for (std::int64_t number = 1; number <= 3; ++number) {
        say(head(number, number));
        serve();
    }
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 2, 3));
    files.table.at(1).view.peers_receiving = 1;
    say(head(4, 4));
    serve();
    rest();
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 2, 3, 4)) << "somebody still takes the first one";
    files.table.at(1).view.peers_receiving = 0;
    rest();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 3, 4));
    EXPECT_FALSE(std::filesystem::exists(folder / "to" / "1"));
}

TEST_F(KeptReleasesTest, AHostThatIsBackAfterAWeekFetchesTheNewestReleaseAlone) {
    constexpr std::int64_t kWeek = 7 * 24 * 3600;
    channel::Root lasting = channel::test::plain_root();
    lasting.expires += 2 * kWeek;
    lasting.version = 2;
    start();
    follower->take_root(root_file(lasting));
    say(head(1, 1));
    serve();
    files.clock += kWeek;
    start();
    EXPECT_TRUE(follower->view().stale);
    EXPECT_EQ(current(), "v1");
    Head newest = head(40, 30);
    newest.expires += kWeek;
    say(newest);
    serve();
    EXPECT_EQ(current(), "v30");
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 30));
}

TEST_F(KeptReleasesTest, FetchesTheCurrentReleaseAgainWhereSomebodyHasChangedIt) {
    start({"", "reload", 5, ""});
    say(head(1, 1));
    serve();
    end_program(0);
    TorrentView& torrent = files.table.at(1).view;
    torrent.trouble = TroubleKind::kLocal;
    torrent.trouble_reason = TroubleReason::kContentChanged;
    files.clock += 100;
    follower->tick();
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "fetching");
    serve();
    EXPECT_TRUE(job) << "who uses it has read the wrong one";
    end_program(0);
    EXPECT_EQ(state(), "healthy");
}

TEST_F(KeptReleasesTest, RepairsAReleaseOnlyIfAReadErrorHasEndedItsCheck) {
    start();
    say(head(1, 1));
    serve();
    TorrentView& torrent = files.table.at(1).view;
    torrent.trouble = TroubleKind::kLocal;
    torrent.trouble_reason = TroubleReason::kFileSystem;
    rest();
    ASSERT_EQ(state(), "healthy");
    torrent.check_failed = true;
    rest();
    EXPECT_EQ(state(), "fetching");
    serve();
    EXPECT_EQ(state(), "healthy");
}

TEST_F(KeptReleasesTest, RepairsTheCurrentReleaseBeforeAStagedOneHasArrived) {
    start();
    say(head(1, 1));
    serve();
    channel::Head staged = head(2, 2);
    staged.wave = channel::Wave{0, {}, release(1).release.name()};
    say(staged);
    ASSERT_EQ(std::exchange(wish, {}), release(2).release.name());
    follower->take_package(channel::write_package(release(2).release, release(2).manifest), "the tracker");
    files.table.at(1).view.damage = "a piece is damaged";
    rest();
    EXPECT_EQ(wish, release(1).release.name());
}

TEST_F(KeptReleasesTest, FetchesTheCurrentReleaseAgainWhereAnotherTorrentTookItsPlace) {
    start();
    say(head(1, 1));
    serve();
    files.table.at(1).view.displaced = true;
    files.clock += 100;
    follower->tick();
    EXPECT_EQ(state(), "fetching");
    serve();
    EXPECT_EQ(state(), "healthy");
}

TEST_F(KeptReleasesTest, ReturnsToNoReleaseOfAKeyThatWasTakenAway) {
    start({"try-it", "", 5, ""});
    channel::Root root = channel::test::plain_root();
    const auto next_root = [&](std::uint8_t publisher) {
        ++root.version;
        root.publish_keys =
            root.head_keys = {channel::test::key(2).public_key(), channel::test::key(publisher).public_key()};
        follower->take_root(channel::write_signed_root(channel::sign_root(root, {channel::test::key(1)})));
    };
    next_root(4);
    say(head(1, 1));
    serve();
    end_program(0);
    channel::Release thiefs = release(2).release.release;
    thiefs.note = "by the thief";
    const channel::SignedRelease stolen = channel::sign_release(thiefs, channel::test::key(4));
    channel::Head its_head = head(2, 2);
    its_head.digest = stolen.name().digest;
    say(its_head, 4);
    follower->take_package(channel::write_package(stolen, release(2).manifest), "the tracker");
    wish.reset();
    serve();
    end_program(0);
    EXPECT_EQ(current(), "v2");
    next_root(5);
    start({"try-it", "", 5, ""});
    say(head(3, 3));
    serve();
    end_program(1);
    EXPECT_EQ(state(), "failed");
    EXPECT_EQ(current(), "v1");
}

TEST_F(KeptReleasesTest, GoesBackToAReleaseAsItWasPublished) {
    start();
    for (std::int64_t number = 1; number <= 2; ++number) {
        say(head(number, number));
        serve();
    }
    files.table.at(1).view.trouble = TroubleKind::kLocal;
    files.table.at(1).view.trouble_reason = TroubleReason::kContentChanged;
    say(head(3, 1));
    EXPECT_EQ(current(), "v2") << "until the other is as it was published";
    serve();
    EXPECT_EQ(current(), "v1");
}

TEST_F(KeptReleasesTest, GoesBackToAReleaseThatItDoesNotKeepAnyMore) {
    start();
    for (std::int64_t number = 1; number <= 4; ++number) {
        say(head(number, number));
        serve();
    }
    EXPECT_THAT(follower->view().kept, ElementsAre(1, 2, 3, 4)) << "others may still fetch the newest";
    const std::string before = saved;
    rest();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 3, 4));
    saved = before;  // it was killed while the first one went
    start();
    say(head(5, 1));
    EXPECT_EQ(current(), "v4") << "until it is here";
    serve();
    EXPECT_EQ(current(), "v1");
}

TEST_F(KeptReleasesTest, AReleaseWithTheContentOfAnOlderOneIsThereAtOnce) {
    start();
    say(head(1, 1));
    serve();
    say(head(2, 2));
    serve();
    channel::Release again = channel::test::plain_release(3);
    channel::describe(release(1).manifest, again);
    const channel::SignedRelease made = channel::sign_release(again, channel::test::key(2));
    say(channel::test::head_of(made, 3));
    follower->take_package(channel::write_package(made, release(1).manifest), "the tracker");
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(follower->view().current, 3);
    EXPECT_EQ(files.table.size(), 2u);
}

TEST_F(KeptReleasesTest, PutsAFolderInPlaceOfTheLinkWhereItIsToldTo) {
    start();
    say(head(1, 1));
    serve();
    follower->change(root_file(plain_root()), {}, {}, Placement::kExchange);
    EXPECT_TRUE(std::filesystem::is_directory(std::filesystem::symlink_status(folder / "to" / "current")));
    EXPECT_EQ(current(), "v1");
    start();
    say(head(2, 2));
    serve();
    EXPECT_EQ(current(), "v2");
    EXPECT_EQ(state(), "healthy");
}

TEST_F(KeptReleasesTest, AReplacedReleaseStaysForSomeTimeAndALockedOneEvenIfTheDiskIsFull) {
    start();
    for (std::int64_t number = 1; number <= 9; ++number) {
        say(head(number, number));
        serve();
    }
    EXPECT_EQ(follower->view().kept.size(), 9U);
    const FileDescriptor reader = open_directory(folder / "to" / "2");
    ASSERT_EQ(::flock(reader.get(), LOCK_SH), 0);
    rest();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 7, 8, 9));

    say(head(10, 10));
    follower->take_package(channel::write_package(release(10).release, release(10).manifest), "the tracker");
    TorrentView& download = files.table.at(fetching()).view;
    download.trouble = TroubleKind::kLocal;
    download.trouble_reason = TroubleReason::kDiskFull;
    download.missing_space = 1;
    download.trouble_text = download.folder + ": No space left on device";
    follower->look();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 8, 9));
    EXPECT_EQ(state(), "fetching");
    const auto fail_again = [&] {
        rest();  // the engine refuses to start it
        rest();
    };
    fail_again();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 9));
    fail_again();
    EXPECT_THAT(follower->view().kept, ElementsAre(2, 9));
    EXPECT_EQ(state(), "failed");
    EXPECT_EQ(follower->view().why, "No space left on device");
}

}  // namespace
}  // namespace shoal::daemon
