#include "client/channels/follow/trusted_head.hpp"

#include <gmock/gmock.h>

#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

using channel::Head;
using channel::test::plain_root;
using testing::HasSubstr;

/// Whom a follower believes, seen in what it does.
class TrustedHeadTest : public FollowerTest {};

TEST_F(TrustedHeadTest, AHeadThatWasActedOnIsKnownAfterACrash) {
    start();
    for (std::int64_t number = 1; number <= 2; ++number) {
        say(head(number, number));
        serve();
    }
    say(head(3, 1));
    EXPECT_EQ(current(), "v1");
    start();
    say(head(2, 2));
    EXPECT_EQ(current(), "v1") << "a replay";
}

TEST_F(TrustedHeadTest, BelievesNobodyButTheChannelsKeysAndGoesOnlyForwards) {
    start();
    say(head(5, 1), 3);
    EXPECT_EQ(state(), "waiting");
    say(head(5, 1));
    serve();
    say(head(4, 2));
    Head expired = head(6, 2);
    expired.expires = channel::test::kNow - 1;
    say(expired);
    follower->take_head("nonsense");
    EXPECT_EQ(follower->view().sequence, 5);
    start();
    say(head(4, 2));
    EXPECT_EQ(follower->view().sequence, 5) << "a replay is known as one after a restart";
    EXPECT_FALSE(wish);
}

TEST_F(TrustedHeadTest, AnExpiredHeadIsStaleAndItsReleaseStays) {
    start();
    say(head(1, 1));
    serve();
    files.clock += 2000;
    follower->tick();
    EXPECT_TRUE(follower->view().stale);
    EXPECT_EQ(current(), "v1");
}

TEST_F(TrustedHeadTest, ANewRootTakesAStolenKeyAway) {
    start();
    say(head(9'000, 1));
    serve();
    channel::Root root = channel::test::plain_root();
    root.version = 2;
    root.publish_keys.push_back(channel::test::key(4).public_key());
    root.head_keys = {channel::test::key(4).public_key()};
    EXPECT_TRUE(follower->take_root(root_file(root)));
    say(head(9'001, 2), 2);
    EXPECT_EQ(follower->view().newest, 1);
    say(head(1, 2), 4);
    serve();
    EXPECT_EQ(current(), "v2");
}

TEST_F(TrustedHeadTest, TakesRootsInTheirOrderAlone) {
    using channel::test::key;
    start();
    channel::Root second = plain_root();
    second.version = 2;
    second.root_keys = {key(5).public_key()};
    channel::Root third = second;
    third.version = 3;
    EXPECT_FALSE(follower->take_root(root_file(third, {key(5), key(1)}))) << "one is missing";
    EXPECT_FALSE(follower->take_root(root_file(second, {key(5)}))) << "the old root's key has not signed it";
    EXPECT_TRUE(follower->take_root(root_file(second, {key(5), key(1)})));
    EXPECT_FALSE(follower->take_root(root_file(plain_root()))) << "an older one";
    start();
    EXPECT_TRUE(follower->take_root(root_file(third, {key(5)})));
    EXPECT_EQ(follower->root().version, 3);
}

TEST_F(TrustedHeadTest, BelievesTheOperatorsFileAsItDidTheFirstOne) {
    using channel::test::key;
    start();
    channel::Root later = plain_root();
    later.version = 7;
    later.root_keys = {key(5).public_key()};
    follower->change(root_file(later, {key(5)}), {}, {}, Placement::kLink);
    EXPECT_EQ(follower->root().version, 7);
    follower->change(root_file(plain_root()), {}, {}, Placement::kLink);
    EXPECT_EQ(follower->root().version, 7) << "a file that was left lying about";
}

TEST_F(TrustedHeadTest, AHeadThatCameBeforeItsRootIsBelievedWithThat) {
    start();
    say(head(1, 1));
    serve();
    say(head(1, 2), 4);
    EXPECT_EQ(follower->view().newest, 1);
    channel::Root root = channel::test::plain_root();
    root.version = 2;
    root.publish_keys.push_back(channel::test::key(4).public_key());
    root.head_keys = {channel::test::key(4).public_key()};
    follower->take_root(root_file(root));
    serve();
    EXPECT_EQ(current(), "v2");
}

TEST_F(TrustedHeadTest, AWrongClockHoldsItUpOnlyUntilItIsRight) {
    constexpr std::int64_t kYear = 365 * 24 * 3600;
    start();
    say(head(1, 1));
    serve();
    files.clock_shift += kYear;
    say(head(2, 2));
    EXPECT_EQ(follower->view().newest, 1);
    EXPECT_TRUE(follower->view().stale);
    EXPECT_EQ(current(), "v1") << "nothing is deleted";
    files.clock_shift -= kYear;
    say(head(2, 2));
    serve();
    EXPECT_EQ(current(), "v2");
    files.clock_shift -= kYear;
    say(head(3, 3));
    serve();
    EXPECT_EQ(current(), "v3");
}

TEST_F(TrustedHeadTest, CountsEachHeadThatItDoesNotBelieveOnce) {
    start();
    say(head(5, 1));
    serve();
    EXPECT_EQ(follower->view().refused, 0);
    for (int time = 0; time < 3; ++time) say(head(4, 2));
    EXPECT_EQ(follower->view().refused, 1);
    EXPECT_THAT(
        follower->take_head(channel::write_head(channel::sign_head(head(3, 2), channel::test::key(2)))),
        HasSubstr("sequence 5 has already been seen"));
    EXPECT_EQ(follower->view().refused, 2);
}

TEST_F(TrustedHeadTest, DoesNotCountTheHeadOfASourceThatIsOnlyBehind) {
    start();
    say(head(1, 1));
    say(head(2, 2));
    const std::string older = channel::write_head(channel::sign_head(head(1, 1), channel::test::key(2)));
    follower->take_head(older, HeadSource::kTracker);
    rest();
    follower->take_head(older, HeadSource::kPeer);
    EXPECT_EQ(follower->view().refused, 0);
    follower->take_head(older, HeadSource::kTracker);
    EXPECT_EQ(follower->view().refused, 1);
}

}  // namespace
}  // namespace shoal::daemon
