#include "manifest/piece_size.hpp"

#include <gtest/gtest.h>

#include <set>

namespace shoal::manifest {
namespace {

constexpr std::uint64_t kibibytes(std::uint64_t count) {
    return count << 10;
}
constexpr std::uint64_t mebibytes(std::uint64_t count) {
    return count << 20;
}
constexpr std::uint64_t gibibytes(std::uint64_t count) {
    return count << 30;
}

TEST(PieceSize, GrowsWithTheContent) {
    EXPECT_EQ(piece_size_for(0), kibibytes(32));
    EXPECT_EQ(piece_size_for(mebibytes(4)), kibibytes(32));
    EXPECT_EQ(piece_size_for(mebibytes(8)), kibibytes(64));
    EXPECT_EQ(piece_size_for(mebibytes(200)), kibibytes(256));
    EXPECT_EQ(piece_size_for(gibibytes(5)), mebibytes(5));
    EXPECT_EQ(piece_size_for(gibibytes(320)), mebibytes(5));
    EXPECT_EQ(piece_size_for(gibibytes(320) + 1), mebibytes(8));
    EXPECT_EQ(piece_size_for(gibibytes(2048)), mebibytes(16));
    EXPECT_EQ(piece_size_for(UINT64_MAX), mebibytes(16));
}

TEST(PieceSize, IsLargerForFewHosts) {
    EXPECT_EQ(piece_size_for(mebibytes(4), piece_range_for(63)), kibibytes(128));
    EXPECT_EQ(piece_size_for(mebibytes(4), piece_range_for(64)), kibibytes(32));
}

TEST(PieceSize, ChangesRarelyWhileContentGrows) {
    std::set<std::uint64_t> used;
    std::uint32_t size = 0;
    for (std::uint64_t bytes = 1000; bytes < gibibytes(2048); bytes += bytes / 10)
        used.insert(size = next_piece_size(bytes, size));
    EXPECT_EQ(used, (std::set{kibibytes(32), kibibytes(512), mebibytes(5), mebibytes(16)}));
}

TEST(PieceSize, StaysWhileContentVariesAroundAThreshold) {
    for (std::uint64_t bytes = mebibytes(1); bytes < gibibytes(2048); bytes *= 2) {
        const std::uint32_t size = piece_size_for(bytes);
        EXPECT_EQ(next_piece_size(bytes / 2, size), size) << bytes;
        EXPECT_EQ(next_piece_size(bytes * 2, size), size) << bytes;
    }
}

TEST(PieceSize, ShrinksForMuchSmallerContent) {
    EXPECT_EQ(next_piece_size(mebibytes(4), 5U << 20), kibibytes(32));
}

}  // namespace
}  // namespace shoal::manifest
