#include "client/channels/publish/scan_pace.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

/// The time from the start of one scan to that of the next.
ScanPace::Clock::duration scan_period(const ScanPace& pace, ScanPace::Millis due_in = 1h,
                                      bool failed = false) {
    const ScanPace::Clock::time_point start(100h);
    return pace.next(start, failed, start + due_in) - start;
}

ScanPace pace_after_scans_of(ScanPace::Millis took) {
    ScanPace pace(5s);
    for (int scan = 0; scan < 100; ++scan) pace.record(took);
    return pace;
}

TEST(ScanPace, ScansEightTimesInTheSettleTimeWithinBounds) {
    EXPECT_EQ(scan_period(ScanPace(800ms)), 100ms);
    EXPECT_EQ(scan_period(ScanPace(0ms)), 25ms);
    EXPECT_EQ(scan_period(ScanPace(1min)), 250ms);
}

TEST(ScanPace, ScansWhenAChangeIsDue) {
    EXPECT_EQ(scan_period(ScanPace(5s), 7ms), 7ms);
}

TEST(ScanPace, LimitsTheLoadOfALargeTree) {
    const ScanPace pace = pace_after_scans_of(1s);
    EXPECT_EQ(scan_period(pace), 20s);
    EXPECT_EQ(scan_period(pace, 9s), 9s);
    EXPECT_EQ(scan_period(pace, 1ms), 4s);
}

TEST(ScanPace, IgnoresOneSlowScanButFollowsOneQuickScan) {
    ScanPace small = pace_after_scans_of(2ms);
    small.record(10s);
    EXPECT_EQ(scan_period(small), 250ms);
    ScanPace large = pace_after_scans_of(1s);
    large.record(2ms);
    EXPECT_EQ(scan_period(large), 250ms);
}

TEST(ScanPace, RetriesAFailedScanAfterASecond) {
    EXPECT_EQ(scan_period(ScanPace(5s), 1h, true), 1s);
    EXPECT_EQ(scan_period(pace_after_scans_of(1s), 1h, true), 1s);
}

}  // namespace
}  // namespace shoal::client
