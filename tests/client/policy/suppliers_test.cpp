#include "client/policy/suppliers.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <set>

#include "client/policy/wanted_pieces.hpp"

namespace shoal::policy {
namespace {

constexpr std::uint32_t kPieceSize = 2 * WantedPieces::kBlock;
constexpr Layout kLayout{8, kPieceSize, kPieceSize};

TEST(WantedPieces, AreAlsoThoseWhoseBlocksCameAndWereDropped) {
    WantedPieces pieces;
    pieces.begin({2, WantedPieces::kBlock, 0});
    pieces.received(0, 0);
    pieces.received(1, 0);
    pieces.verified(1);
    for (int tick = 0; tick < WantedPieces::kCheckTicks; ++tick) {
        EXPECT_TRUE(pieces.complete());
        pieces.tick();
    }
    EXPECT_TRUE(pieces.wants(0));
    EXPECT_FALSE(pieces.wants(1));
}

TEST(WantedPieces, AreThoseThatNobodyWasAskedFor) {
    WantedPieces pieces;
    EXPECT_FALSE(pieces.wants(3)) << "there is no manifest yet";
    pieces.begin(kLayout);
    EXPECT_TRUE(pieces.wants(3));
    pieces.asked(3);
    EXPECT_FALSE(pieces.wants(3));
    pieces.refused(3);
    EXPECT_TRUE(pieces.wants(3));
}

TEST(WantedPieces, AreWantedAgainWhereABlockIsMissingOrTheHashIsWrong) {
    WantedPieces pieces;
    pieces.begin(kLayout);
    for (int repeated = 0; repeated < 2; ++repeated) {
        pieces.received(3, 0);
        EXPECT_TRUE(pieces.wants(3)) << "one block came twice, the other never";
    }
    pieces.received(3, WantedPieces::kBlock);
    EXPECT_FALSE(pieces.wants(3)) << "its hash is looked at";
    pieces.failed(3);
    EXPECT_TRUE(pieces.wants(3));
    pieces.verified(3);
    EXPECT_FALSE(pieces.wants(3));
}

TEST(WantedPieces, AreCompleteWhenAllAreHereAlsoWhereTheyBeginTwice) {
    WantedPieces pieces;
    pieces.begin(kLayout);
    for (PieceIndex piece = 0; piece < kLayout.pieces; ++piece) {
        EXPECT_FALSE(pieces.complete());
        pieces.verified(piece);
    }
    pieces.begin(kLayout);
    EXPECT_TRUE(pieces.complete());
    pieces.failed(3);
    EXPECT_FALSE(pieces.complete());
}

TEST(WantedPieces, TakeNoHarmFromNumbersThatDoNotExist) {
    WantedPieces pieces;
    pieces.begin(kLayout);
    pieces.asked(99);
    pieces.received(99, 0);
    pieces.received(3, kPieceSize * 9);
    pieces.refused(3);
    EXPECT_FALSE(pieces.wants(99));
    EXPECT_TRUE(pieces.wants(3));
}

/// A host that downloads, whose neighbours 1 to 6 have everything unless `has` says else.
class SuppliersTest : public testing::Test {
  protected:
    using Need = Suppliers::Need;

    SuppliersTest() {
        suppliers_.begin(kLayout);
        for (PeerId peer = 1; peer <= 6; ++peer) suppliers_.joined(peer, true);
    }
    /// The first ones get their slots taken, and are asked for a piece each.
    void fill() {
        for (PeerId peer = 1; peer <= kEqualSlots; ++peer) {
            ASSERT_TRUE(suppliers_.offered(peer));
            suppliers_.asked(peer, peer);
        }
    }
    /// What the host says to its neighbours since the last call.
    std::map<PeerId, Need> answers() {
        std::map<PeerId, Need> all;
        for (const auto& answer : suppliers_.take_answers()) all[answer.peer] = answer.need;
        return all;
    }

    std::map<PeerId, std::set<PieceIndex>> has_;
    Suppliers suppliers_{[this](PeerId peer, PieceIndex piece) {
        const auto some = has_.find(peer);
        return some == has_.end() || some->second.count(piece) != 0;
    }};
};

TEST_F(SuppliersTest, AreAsManyAsAHostServes) {
    fill();
    EXPECT_FALSE(suppliers_.offered(5));
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{5, Need::kNone}}));
    EXPECT_FALSE(suppliers_.serves(5));
}

TEST_F(SuppliersTest, AreReplacedIfAllAreSlowAndOthersAreLeft) {
    fill();
    suppliers_.compare_with(30);
    EXPECT_TRUE(suppliers_.serves(1)) << "it has few neighbours";
    for (PeerId peer = 7; peer <= 12; ++peer) suppliers_.joined(peer, true);
    suppliers_.compare_with(30);
    EXPECT_TRUE(suppliers_.serves(1)) << "it is behind, but the others are no faster";
    suppliers_.compare_with(60);
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_TRUE(suppliers_.offered(7));
}

TEST_F(SuppliersTest, AreAskedAgainWhenThereIsRoom) {
    fill();
    suppliers_.offered(5);
    answers();
    suppliers_.left(1);
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{5, Need::kOne}}));
    EXPECT_TRUE(suppliers_.offered(5));
}

TEST_F(SuppliersTest, HaveSomethingThatNobodyElseBrings) {
    has_[1] = {0};
    has_[2] = {0};
    ASSERT_TRUE(suppliers_.offered(1));
    suppliers_.asked(1, 0);
    EXPECT_FALSE(suppliers_.offered(2));
    answers();
    has_[2].insert(7);
    suppliers_.announced(2, 7);
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{2, Need::kOne}}));
}

TEST_F(SuppliersTest, AreLookedForAgainWhereAPieceWasNeverChecked) {
    has_[2] = {0};
    ASSERT_TRUE(suppliers_.offered(1));
    suppliers_.received(1, 0, 0);
    suppliers_.asked(1, 0);
    suppliers_.received(1, 0, WantedPieces::kBlock);
    ASSERT_FALSE(suppliers_.offered(2));
    answers();
    for (int tick = 0; tick < WantedPieces::kCheckTicks; ++tick) suppliers_.tick();
    ASSERT_TRUE(suppliers_.serves(1));
    EXPECT_EQ(answers().count(2), 1U);
}

TEST_F(SuppliersTest, PartWhenTheyHaveNothingMore) {
    has_[1] = {0};
    ASSERT_TRUE(suppliers_.offered(1));
    ASSERT_TRUE(suppliers_.offered(2));
    suppliers_.asked(1, 0);
    suppliers_.asked(2, 1);
    suppliers_.received(1, 0, 0);
    EXPECT_TRUE(suppliers_.serves(1)) << "libtorrent has not asked for more yet, and may";
    suppliers_.received(2, 1, 0);
    EXPECT_TRUE(suppliers_.serves(1)) << "half of its piece is missing";
    suppliers_.verified(0);
    suppliers_.asked(2, 1);
    suppliers_.received(2, 1, WantedPieces::kBlock);
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_EQ(answers().at(1), Need::kNone);
}

TEST_F(SuppliersTest, StayWhileTheirNextRequestsWaitBehindTheBlocksOfOthers) {
    fill();
    suppliers_.asked(2, 2);
    suppliers_.received(1, 1, 0);
    suppliers_.received(2, 2, 0);
    suppliers_.received(2, 2, WantedPieces::kBlock);
    suppliers_.verified(2);
    suppliers_.received(3, 3, 0);
    EXPECT_TRUE(suppliers_.serves(1));
    EXPECT_FALSE(answers().contains(1));
}

TEST_F(SuppliersTest, PartWhenTheyAreAskedForNothingForSeveralPieces) {
    ASSERT_TRUE(suppliers_.offered(1));
    for (PieceIndex piece = 0; piece < 4; ++piece) {
        EXPECT_TRUE(suppliers_.serves(1));
        suppliers_.asked(2, piece);
        suppliers_.received(2, piece, 0);
        suppliers_.verified(piece);
    }
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_EQ(answers().at(1), Need::kNone);
}

/// Peer 1 has lost its slot in the middle of the only piece that peer 2 has too.
class UnfinishedPieceTest : public SuppliersTest {
  protected:
    void SetUp() override {
        has_[1] = has_[2] = {0};
        ASSERT_TRUE(suppliers_.offered(1));
        suppliers_.asked(1, 0);
        ASSERT_FALSE(suppliers_.offered(2));
        suppliers_.revoked(1);
        ASSERT_EQ(answers().at(2), Need::kNone);
    }
};

TEST_F(UnfinishedPieceTest, NeedsAnotherSupplierAfterItsLastRequestedBlock) {
    suppliers_.received(1, 0, 0);
    EXPECT_NE(answers().at(2), Need::kNone);
}

TEST_F(UnfinishedPieceTest, NeedsAnotherSupplierAfterARejection) {
    suppliers_.refused(1, 0);
    EXPECT_NE(answers().at(2), Need::kNone);
}

TEST_F(SuppliersTest, MakeRoomForOthersWhenTheyAreMuchSlower) {
    fill();
    suppliers_.offered(5);
    answers();
    for (int tick = 0; tick < 2; ++tick) {
        for (int block = 0; block < 40; ++block) {
            for (PeerId fast = 2; fast <= kEqualSlots; ++fast) {
                suppliers_.asked(fast, fast);
                suppliers_.received(fast, fast, 0);
            }
        }
        suppliers_.asked(1, 1);
        suppliers_.received(1, 1, 0);
        suppliers_.tick();
    }
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{1, Need::kNone}, {5, Need::kOne}}));
}

TEST_F(SuppliersTest, LeaveTheirPiecesToOthersWhenNothingComes) {
    has_[5] = {1};
    fill();
    EXPECT_FALSE(suppliers_.offered(5));
    answers();
    for (int tick = 0; tick < 3; ++tick) {
        for (PeerId alive = 2; alive <= kEqualSlots; ++alive) {
            suppliers_.asked(alive, alive);
            suppliers_.received(alive, alive, 0);
        }
        suppliers_.tick();
    }
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{1, Need::kNone}, {5, Need::kOne}}))
        << "piece 1 is wanted again";
}

TEST_F(SuppliersTest, PartWhenNothingComesWhileOthersBringMuch) {
    has_[5] = {1};
    fill();
    EXPECT_FALSE(suppliers_.offered(5));
    answers();
    for (std::uint32_t piece = 0; piece < kSilentPieces; ++piece) {
        for (PeerId alive = 2; alive <= kEqualSlots; ++alive) {
            suppliers_.asked(alive, alive);
            suppliers_.received(alive, alive, 0);
        }
        suppliers_.verified(7);
        EXPECT_TRUE(piece >= kSilentPieces / 2 || suppliers_.serves(1)) << "a new host is patient";
    }
    EXPECT_FALSE(suppliers_.serves(1));
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{1, Need::kNone}, {5, Need::kOne}}));
}

TEST_F(SuppliersTest, OneThatWasOnlyLateIsAskedAgainAsSoonAsItsBlockComes) {
    for (int piece = 0; piece < 100; ++piece) suppliers_.verified(7);
    ASSERT_TRUE(suppliers_.offered(1));
    suppliers_.asked(1, 1);
    for (std::uint32_t piece = 0; piece < Patience::kLeastPieces; ++piece) suppliers_.verified(7);
    EXPECT_EQ(answers().at(1), Need::kNone);
    EXPECT_FALSE(suppliers_.wanted().wants(1)) << "it is still on its way";
    suppliers_.received(1, 1, 0);
    EXPECT_NE(answers().at(1), Need::kNone);
}

TEST_F(SuppliersTest, StayWhereEveryBlockTakesSeconds) {
    const auto stays_for = [&](int seconds) {
        suppliers_.offered(1);
        suppliers_.asked(1, 1);
        for (int second = 0; second < seconds; ++second) suppliers_.tick();
        suppliers_.received(1, 1, 0);
        return suppliers_.serves(1);
    };
    EXPECT_FALSE(stays_for(8));
    EXPECT_NE(answers().at(1), Need::kNone) << "it was only late, and need not rest";
    EXPECT_TRUE(stays_for(15));
}

TEST_F(SuppliersTest, AreBeggedForOneAfterAnotherWhereHardlyAnybodyIsLeft) {
    fill();
    suppliers_.revoked(1);
    for (const auto& [peer, need] : answers()) EXPECT_NE(need, Need::kUrgent) << peer;
    suppliers_.revoked(2);
    std::set<PeerId> begged;
    for (int round = 0; round < 4; ++round) {
        for (const auto& [peer, need] : answers()) {
            if (need != Need::kUrgent) continue;
            EXPECT_TRUE(begged.insert(peer).second) << peer;
        }
        EXPECT_EQ(begged.size(), static_cast<std::size_t>(round) + 1);
        for (int have = 0; have < 20; ++have) suppliers_.announced(5, 7);
    }
    EXPECT_EQ(begged.count(3), 0U) << "it serves";
}

TEST_F(SuppliersTest, AreOneMoreUntilTheHostHasCaughtUp) {
    fill();
    suppliers_.compare_with(Suppliers::kBehind - 1);
    EXPECT_FALSE(suppliers_.offered(5));
    suppliers_.compare_with(Suppliers::kBehind);
    EXPECT_TRUE(suppliers_.offered(5));
    EXPECT_FALSE(suppliers_.offered(6));
    suppliers_.verified(7);
    suppliers_.compare_with(1);
    EXPECT_EQ(suppliers_.serving().size(), kEqualSlots + 1);
    suppliers_.compare_with(0);
    EXPECT_EQ(suppliers_.serving().size(), kEqualSlots);
}

TEST_F(SuppliersTest, AreNoMoreForAHostThatCameLate) {
    fill();
    suppliers_.compare_with(Suppliers::kFarBehind);
    EXPECT_FALSE(suppliers_.offered(5));
    suppliers_.compare_with(Suppliers::kFarBehind - 1);
    EXPECT_TRUE(suppliers_.offered(5));
}

TEST_F(SuppliersTest, AreNotThoseThatAreBarred) {
    fill();
    suppliers_.bar(1, true);
    EXPECT_FALSE(suppliers_.offered(1));
    suppliers_.announced(1, 7);
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{1, Need::kNone}}));
    suppliers_.bar(1, false);
    EXPECT_EQ(answers(), (std::map<PeerId, Need>{{1, Need::kOne}}));
}

TEST_F(SuppliersTest, AreOfUseAgainAfterABitfieldAndForADamagedPiece) {
    has_[1] = {};
    has_[2] = {3};
    suppliers_.verified(3);
    EXPECT_FALSE(suppliers_.offered(1));
    EXPECT_FALSE(suppliers_.offered(2));
    has_[1] = {4, 5};
    suppliers_.announced_many(1);
    EXPECT_TRUE(suppliers_.offered(1));
    suppliers_.failed(3);
    EXPECT_TRUE(suppliers_.offered(2));
}

TEST_F(SuppliersTest, AreOnlyWatchedWhereTheyDoNotKnowSlots) {
    suppliers_.joined(7, false);
    fill();
    suppliers_.asked(7, 6);
    suppliers_.left(1);
    EXPECT_TRUE(answers().empty());
    has_[5] = {6};
    EXPECT_FALSE(suppliers_.offered(5)) << "peer 7 brings it";
}

}  // namespace
}  // namespace shoal::policy
