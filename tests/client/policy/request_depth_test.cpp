#include "client/policy/request_depth.hpp"

#include <gtest/gtest.h>

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;

/// Of a host with pieces of 16 blocks, after blocks have come at one pace for long.
RequestDepth depth_after(Duration between_blocks, Duration round_trip, std::uint32_t piece_size = 256 << 10) {
    RequestDepth depth;
    depth.begin({1000, piece_size, 0});
    TimePoint now{1h};
    depth.asked({0, 0}, now - round_trip);
    for (PieceIndex piece = 0; piece < 20'000; ++piece, now += between_blocks)
        depth.received({piece, 0}, now);
    return depth;
}

TEST(RequestDepth, GivesANewSupplierItsShareOfAFastLink) {
    EXPECT_EQ(depth_after(20us, 200us).blocks(2, 3, 20), 100U) << "two milliseconds";
}

TEST(RequestDepth, CoversTwoRoundTrips) {
    EXPECT_EQ(depth_after(1ms, 30ms).blocks(2, 3, 20), 20U);
}

TEST(RequestDepth, LeavesOtherPiecesToOtherSuppliers) {
    EXPECT_EQ(depth_after(4ms, 4ms).blocks(100, 3, 20), 8U);
}

TEST(RequestDepth, DoesNotHoldBackTheOnlyNeighbour) {
    EXPECT_EQ(depth_after(4ms, 4ms).blocks(100, 1, 1), 100U);
    EXPECT_EQ(depth_after(20us, 200us).blocks(2, 1, 1), 500U) << "before libtorrent knows its rate";
}

TEST(RequestDepth, DoesNotJumpWhileAHostChangesItsSuppliers) {
    EXPECT_EQ(depth_after(4ms, 4ms).blocks(100, 1, 20), 8U);
    EXPECT_EQ(depth_after(20us, 200us).blocks(2, 1, 20), 100U);
}

TEST(RequestDepth, IsTwoBlocksOnASlowLink) {
    EXPECT_EQ(depth_after(1s, 1s).blocks(1, 3, 20), 2U);
}

TEST(RequestDepth, IsOneBlockOfTinyPiecesWhereOthersFillTheLink) {
    EXPECT_EQ(depth_after(1s, 1s, 32 << 10).blocks(2, 3, 20), 1U);
    EXPECT_EQ(depth_after(1s, 1s, 32 << 10).blocks(2, 2, 20), 2U);
    EXPECT_EQ(depth_after(10ms, 30ms, 32 << 10).blocks(2, 3, 20), 2U) << "three a round trip do not fill it";
}

}  // namespace
}  // namespace shoal::policy
