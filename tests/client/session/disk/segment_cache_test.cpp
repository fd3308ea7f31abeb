#include "client/session/disk/segment_cache.hpp"

#include <gtest/gtest.h>

#include "tests/client/session/disk/disk_io_fixture.hpp"

namespace shoal::client::disk {
namespace {

TEST(SegmentCache, KeepsTheSegmentsThatWereUsedLast) {
    constexpr std::int64_t kFitting = SegmentCache::kCapacity / kSegment;
    SegmentCache cache;
    for (std::int64_t index = 0; index < kFitting; ++index) cache.add(&cache, index * kSegment, kSegment);
    ASSERT_TRUE(cache.find(&cache, 0));
    cache.add(&cache, kFitting * kSegment, kSegment);
    EXPECT_TRUE(cache.find(&cache, 0));
    EXPECT_FALSE(cache.find(&cache, kSegment));
    EXPECT_FALSE(cache.exhausted());
}

TEST(SegmentCache, ExpiresWhatWasNotUsedBetweenTwoCalls) {
    SegmentCache cache;
    cache.add(&cache, 0, kSegment);
    cache.add(&cache, kSegment, kSegment);
    cache.expire();
    cache.find(&cache, 0);
    cache.expire();
    EXPECT_TRUE(cache.find(&cache, 0));
    EXPECT_FALSE(cache.find(&cache, kSegment));
}

TEST(SegmentCache, IsExhaustedWhileSocketsHoldWhatItHasDropped) {
    SegmentCache cache;
    std::vector<lt::disk_buffer_holder> unsent;
    for (std::int64_t offset = 0; offset < 2 * SegmentCache::kCapacity; offset += kSegment) {
        const Segment::Pointer segment = cache.add(&cache, offset, kSegment);
        segment->receive(offset, std::string(kBlock, 'x'));
        unsent.push_back(segment->lend(offset, kBlock));
    }
    EXPECT_TRUE(cache.exhausted());
    EXPECT_EQ(std::string(unsent.front().data(), kBlock), std::string(kBlock, 'x'));
    unsent.clear();
    EXPECT_FALSE(cache.exhausted());
}

TEST_F(DiskIoTest, AReceivedPieceIsHashedAndServedWithoutItsFile) {
    open();
    write_piece(0);
    run();
    fs::resize_file(folder_ / "t/a", 0);
    EXPECT_FALSE(hash_error(0));
    expect_read(0, kBlockBytes, kBlockBytes);
}

TEST_F(DiskIoTest, ABlockThatIsWrittenAgainIsReadAndStoredAsItsNewerCopy) {
    open();
    write_piece(0);
    content_[kBlockBytes] ^= 1;
    write(0, kBlockBytes);
    expect_read(0, kBlockBytes, kBlockBytes);
    expect_read(0, 0, kBlockBytes);
    EXPECT_TRUE(file("t/a").substr(0, kPieceBytes) == content_.substr(0, kPieceBytes));
}

TEST_F(DiskIoTest, AFileThatWasChangedOrCutAfterItsFirstReadIsNotServed) {
    open();
    write_all();
    run();
    torrent_.reset();
    open();
    expect_read(2, 0, kBlockBytes);
    fs::last_write_time(folder_ / "t/d", fs::last_write_time(folder_ / "t/d") + std::chrono::hours(1));
    read(3, 0, kBlockBytes);
    run();
    EXPECT_EQ(read_error_.ec, lt::errors::mismatching_file_timestamp);
    fs::resize_file(folder_ / "t/a", 10);
    read(0, 0, kBlockBytes);
    run();
    EXPECT_EQ(read_error_.ec, lt::errors::file_too_short);
}

}  // namespace
}  // namespace shoal::client::disk
