#include <gtest/gtest.h>

#include <vector>

#include "client/policy/have_turns.hpp"

namespace shoal::policy {
namespace {

using Peers = std::vector<PeerId>;

/// Neighbours 1 to 60 wait, in this order.
class HaveTurnsTest : public testing::Test {
  protected:
    HaveTurnsTest() {
        for (PeerId peer = 1; peer <= 60; ++peer) turns_.waits(peer);
    }
    Peers told() {
        Peers peers;
        while (const auto peer = turns_.take_due()) peers.push_back(*peer);
        return peers;
    }
    Peers told_after_a_second_with(int blocks) {
        for (int block = 0; block < blocks; ++block) turns_.got_block();
        turns_.tick();
        return told();
    }

    HaveTurns turns_;
};

TEST_F(HaveTurnsTest, GoToThoseThatWaitedLongest) {
    EXPECT_EQ(told(), Peers{});
    turns_.got_piece();
    EXPECT_EQ(told(), (Peers{1, 2, 3, 4}));
    turns_.waits(1);
    EXPECT_TRUE(turns_.forget(6));
    EXPECT_FALSE(turns_.forget(2));
    turns_.got_piece();
    EXPECT_EQ(told(), (Peers{5, 7, 8, 9}));
}

TEST_F(HaveTurnsTest, AreFewASecondOnASlowLink) {
    EXPECT_EQ(told_after_a_second_with(2), (Peers{1, 2}));
    EXPECT_EQ(told_after_a_second_with(0), Peers{3}) << "nobody waits for ever";
}

TEST_F(HaveTurnsTest, ComeToAllEachSecondOnAFastLink) {
    EXPECT_EQ(told_after_a_second_with(1000).size(), 60U);
    turns_.waits(1);
    EXPECT_EQ(told(), Peers{}) << "turns are not saved up";
}

TEST_F(HaveTurnsTest, ComeToAllWhenNoPieceFollows) {
    turns_.all_are_due();
    EXPECT_EQ(told().size(), 60U);
}

TEST_F(HaveTurnsTest, ComeToAnImporterOnlyAfterManySmallPieces) {
    turns_ = {};
    for (PeerId peer = 1; peer <= 9; ++peer) turns_.importer_waits(peer, 7);
    const auto told_after_a_piece_of = [this](int blocks) {
        for (int block = 0; block < blocks; ++block) turns_.got_block();
        turns_.got_piece();
        return told();
    };
    EXPECT_EQ(told_after_a_piece_of(16), Peers{});
    EXPECT_EQ(told_after_a_piece_of(16), Peers{1});
    EXPECT_EQ(told_after_a_piece_of(320), (Peers{2, 3}));
    EXPECT_EQ(told_after_a_piece_of(1), Peers{}) << "turns are not saved up";
    EXPECT_EQ(told_after_a_second_with(1000), Peers{4});
    turns_.all_are_due();
    EXPECT_EQ(told(), Peers{});
    turns_.completed();
    EXPECT_EQ(told(), (Peers{5, 6, 7, 8, 9}));
}

TEST_F(HaveTurnsTest, ComeToEachOtherZoneWithAPieceThatIsNewToThisOne) {
    for (PeerId peer = 71; peer <= 74; ++peer) turns_.importer_waits(peer, 7);
    for (PeerId peer = 81; peer <= 84; ++peer) turns_.importer_waits(peer, 8);
    turns_.piece_is_new_to_zone(1);
    EXPECT_EQ(told(), (Peers{71, 81}));
    turns_.piece_is_new_to_zone(320);
    EXPECT_EQ(told(), (Peers{72, 73, 74, 82, 83, 84}));
}

}  // namespace
}  // namespace shoal::policy
