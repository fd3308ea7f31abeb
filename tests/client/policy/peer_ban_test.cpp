#include "client/policy/peer_ban.hpp"

#include <gtest/gtest.h>

namespace shoal::policy {
namespace {

TEST(PeerBan, OccasionalDamageBansNobody) {
    PeerBan ban;
    for (PieceIndex piece = 0; piece < 100; ++piece) {
        EXPECT_FALSE(ban.sent_damage(piece, {}));
        ban.sent_good_piece();
        ban.sent_good_piece();
    }
}

TEST(PeerBan, OnlyDamageDoes) {
    PeerBan ban;
    for (PieceIndex piece = 0; piece < 4; ++piece) ban.sent_damage(piece, {});
    EXPECT_TRUE(ban.is_banned());
}

TEST(PeerBan, DoublesButEndsSoonForAnOnlySource) {
    PeerBan ban;
    TimePoint now;
    ban.sent_damage(3, now);
    EXPECT_TRUE(ban.sent_damage(3, now));
    now += PeerBan::kFirstBan;
    EXPECT_TRUE(ban.expires(now, now));
    EXPECT_TRUE(ban.sent_damage(3, now));
    now += PeerBan::kFirstBan;
    EXPECT_FALSE(ban.expires(now, now));
    EXPECT_TRUE(ban.expires(now, now - PeerBan::kRetryWhenIdle));
}

}  // namespace
}  // namespace shoal::policy
