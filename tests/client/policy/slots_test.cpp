#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "client/policy/served_peers.hpp"

namespace shoal::policy {
namespace {

/// Peers 1 to `count`, who want something and have equally many pieces unless it is said.
ServedPeers served(
    PeerId count, std::function<std::uint32_t(PeerId)> pieces = [](PeerId) { return 1U; }) {
    ServedPeers peers(1, std::move(pieces));
    for (PeerId peer = 1; peer <= count; ++peer) {
        peers.joined(peer);
        peers.interested(peer, true);
    }
    return peers;
}

/// Who has a slot after the changes, of those who had one before.
std::set<PeerId> after(const std::vector<ServedPeers::Change>& changes, std::set<PeerId> slots = {}) {
    for (const auto& change : changes) {
        if (change.serve) {
            EXPECT_TRUE(slots.insert(change.peer).second);
        } else {
            EXPECT_EQ(slots.erase(change.peer), 1U);
        }
    }
    return slots;
}

TEST(ServedPeers, AreAFewWhoKeepTheirSlots) {
    ServedPeers peers = served(10);
    EXPECT_EQ(after(peers.take_changes()).size(), kEqualSlots);
    EXPECT_TRUE(peers.take_changes().empty());
}

TEST(ServedPeers, AreThoseWithTheFewestPieces) {
    ServedPeers peers = served(10, [](PeerId peer) { return static_cast<std::uint32_t>(100 - peer); });
    EXPECT_EQ(after(peers.take_changes()), (std::set<PeerId>{8, 9, 10}));
}

TEST(ServedPeers, LackSomethingThatIsHere) {
    ServedPeers peers = served(0);
    peers.joined(1);
    EXPECT_TRUE(peers.take_changes().empty());
    peers.interested(1, true);
    EXPECT_EQ(after(peers.take_changes()), std::set<PeerId>{1});
    peers.interested(1, false);
    EXPECT_TRUE(after(peers.take_changes(), {1}).empty());
}

TEST(ServedPeers, MakeRoomWhenTheyDeclineAndWhenTheyLeave) {
    ServedPeers peers = served(6);
    const std::set<PeerId> first = after(peers.take_changes());
    peers.declined(*first.begin());
    const std::set<PeerId> second = after(peers.take_changes(), first);
    EXPECT_EQ(second.size(), kEqualSlots);
    EXPECT_EQ(second.count(*first.begin()), 0U) << "it said that it needs none";
    peers.left(*second.begin());
    const auto changes = peers.take_changes();
    ASSERT_EQ(changes.size(), 1U);
    EXPECT_TRUE(changes[0].serve);
}

TEST(ServedPeers, GetASlotAgainWhenTheyWantOne) {
    ServedPeers peers = served(1);
    peers.take_changes();
    peers.declined(1);
    EXPECT_TRUE(after(peers.take_changes(), {1}).empty());
    EXPECT_TRUE(peers.take_changes().empty());
    peers.wants(1);
    EXPECT_EQ(after(peers.take_changes()), std::set<PeerId>{1});
}

TEST(ServedPeers, MakeRoomForOneThatIsFarBehindTheRichestOfThem) {
    std::map<PeerId, std::uint32_t> pieces{{4, 10}};
    ServedPeers peers = served(4, [&](PeerId peer) { return pieces[peer]; });
    const std::set<PeerId> first = after(peers.take_changes());
    pieces[2] = 10 + ServedPeers::kLead - 1;
    peers.starves(4);
    EXPECT_TRUE(peers.take_changes().empty());
    ++pieces[2];
    peers.starves(4);
    EXPECT_EQ(after(peers.take_changes(), first), (std::set<PeerId>{1, 3, 4}));
    peers.starves(4);
    EXPECT_TRUE(peers.take_changes().empty()) << "it has one already";
}

TEST(ServedPeers, LoseASlotThatTheyDoNotUse) {
    ServedPeers peers = served(2);
    EXPECT_EQ(after(peers.take_changes()).size(), 2U);
    for (int tick = 0; tick < 10; ++tick) {
        peers.asked(1);
        peers.tick();
    }
    EXPECT_EQ(after(peers.take_changes(), {1, 2}), std::set<PeerId>{1});
}

TEST(ServedPeers, LoseASlotThatTheyDoNotUseWhileThisHostGetsMuch) {
    ServedPeers peers = served(2);
    EXPECT_EQ(after(peers.take_changes()).size(), 2U);
    for (std::uint32_t piece = 0; piece < kSilentPieces; ++piece) {
        peers.asked(1);
        peers.got_piece();
    }
    EXPECT_EQ(after(peers.take_changes(), {1, 2}), std::set<PeerId>{1});
}

TEST(ServedPeers, LoseAnUnusedSlotSoonWhereOthersAnswerAtOnce) {
    ServedPeers peers = served(1);
    const auto go_on = [&](std::uint32_t pieces) {
        peers.take_changes();
        for (std::uint32_t piece = 0; piece < pieces; ++piece) {
            peers.asked(1);
            peers.got_piece();
        }
    };
    go_on(100);
    peers.joined(2);
    peers.interested(2, true);
    go_on(Patience::kLeastPieces - 1);
    EXPECT_TRUE(peers.serves(2));
    go_on(1);
    EXPECT_FALSE(peers.serves(2));

    peers.asked(2);
    peers.wants(2);
    go_on(Patience::kLeastPieces + 1);
    EXPECT_TRUE(peers.serves(2)) << "it was only far away, and the host has learned that";
}

TEST(ServedPeers, AreNotThoseWhoHaveFewPiecesBecauseTheyAreDead) {
    ServedPeers peers = served(6, [](PeerId peer) { return static_cast<std::uint32_t>(peer); });
    for (std::uint32_t piece = 0; piece < kSilentPieces; ++piece) peers.got_piece();
    peers.announced(5);
    peers.wants(6);
    EXPECT_EQ(after(peers.take_changes()), (std::set<PeerId>{1, 5, 6})) << "a silent one gets what is left";
}

TEST(ServedPeers, KeepTheirSlotsWhereEveryBlockTakesSeconds) {
    ServedPeers peers = served(1);
    const auto stays_for = [&](std::uint32_t seconds) {
        peers.wants(1);
        peers.take_changes();
        for (std::uint32_t second = 0; second < seconds; ++second) peers.tick();
        peers.asked(1);
        return peers.serves(1);
    };
    EXPECT_FALSE(stays_for(8));
    EXPECT_TRUE(stays_for(15));
    EXPECT_TRUE(stays_for(Patience::kMostSeconds - 1));
    EXPECT_FALSE(stays_for(Patience::kMostSeconds));
    for (int block = 0; block < 100; ++block) stays_for(0);
    EXPECT_FALSE(stays_for(Patience::kLeastSeconds)) << "the link is fast again";
}

}  // namespace
}  // namespace shoal::policy
