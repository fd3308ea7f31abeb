#include "client/policy/first_copies.hpp"

#include <gtest/gtest.h>

namespace shoal::policy {
namespace {

TEST(FirstCopies, ASecondCopyWaitsOnlyWhileOtherPiecesAreUnsent) {
    FirstCopies copies;
    const TimePoint now;
    for (const PieceIndex piece : {0U, 1U, 2U}) copies.added(piece);
    EXPECT_TRUE(copies.request(7, 0, now));
    EXPECT_TRUE(copies.request(7, 0, now));
    EXPECT_FALSE(copies.request(8, 0, now));
    EXPECT_TRUE(copies.request(8, 0, now + FirstCopies::kHeadStart));
    EXPECT_TRUE(copies.request(8, 1, now));
    EXPECT_FALSE(copies.request(7, 1, now));
    copies.seen(2);
    EXPECT_TRUE(copies.request(7, 1, now));
}

}  // namespace
}  // namespace shoal::policy
