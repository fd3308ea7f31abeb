#include "client/policy/rack.hpp"

#include <gtest/gtest.h>

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;

constexpr TimePoint kStart{};
constexpr RackNeighbours::Options kRackOptions{.connections = 14, .outside = 4, .settled = 20s};

class Rack : public testing::Test {
  protected:
    void mates(PeerId first, PeerId last, TimePoint at = kStart) {
        for (PeerId peer = first; peer <= last; ++peer) all.mate_joined(peer, false, at);
    }
    void others(PeerId first, PeerId last) {
        for (PeerId peer = first; peer <= last; ++peer) all.outsider_joined(peer, peer);
    }

    RackNeighbours all{1000, kRackOptions, kStart};
};

TEST_F(Rack, AHostAloneInItsRackKeepsAsManyAsOneWithoutARack) {
    others(1, 28);
    EXPECT_TRUE(all.too_many().empty());
}

TEST_F(Rack, EachNeighbourInTheRackReplacesFourElsewhere) {
    others(1, 28);
    mates(30, 31);
    EXPECT_EQ(all.too_many().size(), 8U);
}

TEST_F(Rack, SomeConnectionsLeaveEveryRack) {
    mates(1, 40);
    EXPECT_EQ(all.missing(), 2U);
    others(50, 53);
    EXPECT_EQ(all.missing(), 0U);
    EXPECT_TRUE(all.too_many().empty());
    others(54, 54);
    EXPECT_EQ(all.too_many().size(), 1U);
}

TEST_F(Rack, WhoComesLateHasTheSameChance) {
    others(1, 50);
    RackNeighbours reversed(1000, kRackOptions, kStart);
    for (PeerId peer = 50; peer >= 1; --peer) reversed.outsider_joined(peer, peer);
    EXPECT_EQ(all.too_many().size(), 22U);
    EXPECT_EQ(all.too_many(), reversed.too_many());
}

TEST_F(Rack, WhoLeavesMakesRoom) {
    mates(1, 6);
    others(10, 14);
    EXPECT_EQ(all.too_many().size(), 1U);
    all.left(10);
    EXPECT_TRUE(all.too_many().empty());
    all.left(1);
    EXPECT_EQ(all.others_wanted(), 8U) << "fewer in the rack: more elsewhere";
    all.left(99);  // never came
    EXPECT_EQ(all.others_wanted(), 8U);
}

TEST_F(Rack, ItLooksForTheRackUntilNobodyNewIsFound) {
    EXPECT_FALSE(all.settled(kStart + 1h)) << "nobody of the rack is known";
    mates(1, 1, kStart + 5s);
    EXPECT_FALSE(all.settled(kStart + 24s));
    EXPECT_TRUE(all.settled(kStart + 25s));
    mates(2, 9, kStart + 30s);
    EXPECT_FALSE(all.settled(kStart + 31s)) << "there was somebody new";
    all.left(9);
    all.mate_joined(9, true, kStart + 49s);
    EXPECT_TRUE(all.settled(kStart + 50s)) << "who comes back is nobody new";
}

TEST_F(Rack, APeerCountsOnce) {
    mates(1, 6);
    others(7, 7);
    mates(7, 7);
    EXPECT_EQ(all.others_wanted(), 4U);
    EXPECT_EQ(all.missing(), 2U);
}

}  // namespace
}  // namespace shoal::policy
