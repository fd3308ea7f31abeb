#include "client/policy/first_copies.hpp"

#include <gtest/gtest.h>

#include <optional>

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kPiece = WantedPieces::kBlock;

TEST(FirstCopies, ASecondCopyWaitsOnlyWhileOtherPiecesAreUnsent) {
    FirstCopies copies(std::make_shared<FirstCopies::Link>(), kPiece);
    const TimePoint now;
    for (const PieceIndex piece : {0U, 1U, 2U}) copies.added(piece, {});
    EXPECT_TRUE(copies.request(7, 0, now));
    EXPECT_TRUE(copies.request(7, 0, now));
    EXPECT_FALSE(copies.request(8, 0, now));
    EXPECT_TRUE(copies.request(8, 0, now + FirstCopies::kHeadStart));
    EXPECT_TRUE(copies.request(8, 1, now));
    EXPECT_FALSE(copies.request(7, 1, now));
    copies.seen(2, now);
    EXPECT_TRUE(copies.request(7, 1, now));
}

/// Ten pieces arrive each second, and the newest one of every `every` leaves.
TimePoint stream(FirstCopies& copies, PieceIndex every, TimePoint now) {
    for (PieceIndex piece = 1; piece <= 60; ++piece) {
        copies.added(piece, now += 100ms);
        if (piece % every != 0) continue;
        copies.request(7, piece, now);
        copies.sent(7, piece, now);
    }
    return now;
}

TEST(FirstCopies, KeepsUpWhileHalfOfThePiecesLeaveInAnyOrder) {
    for (const PieceIndex every : {2U, 3U}) {
        FirstCopies copies(std::make_shared<FirstCopies::Link>(), kPiece);
        EXPECT_FALSE(copies.keeps_up({})) << "a host that only downloads reserves nothing";
        const TimePoint end = stream(copies, every, {});
        EXPECT_EQ(copies.keeps_up(end), every == 2);
        EXPECT_FALSE(copies.keeps_up(end + 1s));
    }
}

TEST(FirstCopies, KeepsUpWithATorrentThatWaitsBehindAnother) {
    const auto link = std::make_shared<FirstCopies::Link>();
    FirstCopies waiting(link, kPiece);
    FirstCopies sending(link, kPiece);
    waiting.added(0, {});
    const TimePoint end = stream(sending, 1, {});
    EXPECT_TRUE(waiting.keeps_up(end));
    EXPECT_FALSE(waiting.keeps_up(end + 1s));
}

TEST(FirstCopies, ACopyToAnotherZoneDoesNotCountForTheOwnOne) {
    FirstCopies copies(std::make_shared<FirstCopies::Link>(), kPiece);
    for (const PieceIndex piece : {0U, 1U}) copies.added(piece, {});
    EXPECT_TRUE(copies.request(7, 0, {}, true));
    EXPECT_FALSE(copies.request(8, 0, {}, true));
    EXPECT_TRUE(copies.request(9, 0, {}));
    EXPECT_FALSE(copies.request(10, 0, {}));
}

TEST(FirstCopies, APieceStaysReservedWhileItSpreads) {
    FirstCopies copies(std::make_shared<FirstCopies::Link>(), kPiece);
    const TimePoint start;
    for (const PieceIndex piece : {0U, 1U}) copies.added(piece, {});
    EXPECT_TRUE(copies.request(7, 0, start));
    copies.sent(7, 0, start + 3s);
    EXPECT_FALSE(copies.request(8, 0, start + 4s));
    copies.seen(0, start + 4s);
    EXPECT_FALSE(copies.request(8, 0, start + 5s));
    EXPECT_TRUE(copies.request(8, 0, start + 6s));
    copies.sent(8, 0, start + 6s);
    EXPECT_TRUE(copies.request(9, 0, start + 6s));
}

TEST(FirstCopies, ASecondCopyWaitsForTheFirstCopiesOfOtherTorrents) {
    const auto link = std::make_shared<FirstCopies::Link>();
    FirstCopies layer(link, kPiece);
    std::optional<FirstCopies> other(std::in_place, link, kPiece);
    const TimePoint now;
    layer.added(0, {});
    other->added(0, {});
    EXPECT_TRUE(layer.request(7, 0, now));
    layer.sent(7, 0, now);
    // No peer has asked for the other torrent, so the link is free.
    EXPECT_TRUE(layer.request(8, 0, now));
    EXPECT_TRUE(other->request(7, 0, now));
    other->sent(7, 0, now);
    EXPECT_FALSE(layer.request(8, 0, now));
    other.reset();
    EXPECT_TRUE(layer.request(8, 0, now));
}

}  // namespace
}  // namespace shoal::policy
