#include "tracker/swarm/peer_list.hpp"

#include <gtest/gtest.h>

#include "tests/tracker/swarm/swarm_table_fixture.hpp"

namespace shoal::tracker {
namespace {

TEST(PeerList, GivesTheLastPeerThePositionOfARemovedOne) {
    PeerList list;
    for (std::uint32_t i = 0; i < 3; ++i) EXPECT_EQ(list.add({10 + i, {}}), i);
    EXPECT_EQ(list.remove(0), 12u);
    EXPECT_EQ(std::uint32_t{list.peers()[0].place}, 12u);
    EXPECT_EQ(list.remove(1), 11u);
    EXPECT_EQ(list.size(), 1u);
}

TEST(PeerList, KeepsLittleSpareRoom) {
    PeerList list;
    for (std::uint32_t i = 0; i < 1000; ++i) {
        list.add({i, {}});
        ASSERT_LE(list.capacity(), list.size() + list.size() / 8 + 2);
    }
    while (!list.empty()) {
        list.remove(0);
        ASSERT_LE(list.capacity(), 2 * list.size() + 8);
    }
}

/// An answer from the copies in the lists says what the peers' own records say.
class ListedPeerTest : public SwarmTableTest {};

TEST_F(ListedPeerTest, FollowsAPeerToAnotherPort) {
    announce(1, 100);
    PeerContact moved = contact(1);
    moved.port4 = 7000;
    announce_from(moved, 100);
    EXPECT_EQ(announce(2, 100).peers.at(0).port4, 7000);
}

TEST_F(ListedPeerTest, GivesBothAddressesOfAPeerThatGotASecondOne) {
    announce(1, 100);
    PeerContact both = contact(1);
    both.take_addresses(contact(1, true));
    announce_from(both, 100);
    EXPECT_EQ(announce(2, 100).peers.at(0), both);
}

TEST_F(ListedPeerTest, GivesPeerIdsWhereTheAnswerIsNotCompact) {
    announce(1, 100);
    AnnounceRequest request;
    request.info_hash = hash();
    request.compact = false;
    AnnounceAnswer answer;
    table.announce(request, contact(2), now, answer);
    EXPECT_EQ(answer.peers.at(0), contact(1));
}

TEST_F(ListedPeerTest, LeavesOutAPeerThatExpiresBetweenTwoSweeps) {
    announce(1, 100);
    now += 60;
    announce(2, 100);
    sweep();
    EXPECT_EQ(announce(3, 100).peers.size(), 2u);
    now += 40;
    EXPECT_THAT(addresses(announce(3, 100)), testing::ElementsAre("10.0.0.2"));
}

TEST_F(ListedPeerTest, LeavesOutARestoredPeerThatHasExpired) {
    announce(1, 100);
    const auto restarted = after_restart();
    AnnounceRequest request;
    request.info_hash = hash();
    AnnounceAnswer answer;
    restarted->announce(request, contact(2), now + 1000, answer);
    EXPECT_TRUE(answer.peers.empty());
}

}  // namespace
}  // namespace shoal::tracker
