#include "client/receive/download/progress_sum.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using ::testing::EndsWith;
using ::testing::HasSubstr;

class ManyDownloads : public ::testing::Test {
  protected:
    static constexpr std::uint64_t kBlob = 100'000;

    void fetch(int number, std::uint64_t downloaded = kBlob) {
        DownloadResult result;
        result.bytes = kBlob;
        result.downloaded = downloaded;
        sum_.done(std::to_string(number), result);
    }
    void see(int number, std::uint64_t downloaded, int peers) {
        TorrentStatus status;
        status.bytes = kBlob;
        status.bytes_have = status.downloaded = downloaded;
        status.peers = peers;
        sum_.seen(std::to_string(number), status);
    }
    std::string line_after(std::chrono::seconds time) { return sum_.line(now_ += time); }

    ProgressSum::TimePoint now_;
    ProgressSum sum_{30, now_};
};

TEST_F(ManyDownloads, BlobsThatAreDoneBeforeTheirFirstReportMakeTheRate) {
    for (int number = 0; number < 10; ++number) fetch(number);
    EXPECT_THAT(line_after(1s), EndsWith(" 33%  10 of 30 done  " + format_rate(1e6)));
}

TEST_F(ManyDownloads, BytesThatWereSeenOnTheWayCountOnce) {
    see(0, kBlob / 2, 1);
    fetch(0);
    see(0, kBlob, 0);
    EXPECT_THAT(line_after(1s), EndsWith("1 of 30 done  " + format_rate(kBlob)));
}

TEST_F(ManyDownloads, WhatWasThereAlreadyMakesNoRate) {
    fetch(0, 0);
    EXPECT_THAT(line_after(1s), EndsWith("1 of 30 done  0 B/s  0 peers"));
}

TEST_F(ManyDownloads, TheRateEndsWhenNothingArrives) {
    fetch(0);
    EXPECT_THAT(line_after(1s), HasSubstr(format_rate(kBlob)));
    EXPECT_THAT(line_after(10s), EndsWith("  0 B/s  0 peers"));
}

TEST_F(ManyDownloads, PeersCountUntilTheirTorrentLeaves) {
    see(0, 0, 2);
    see(1, 0, 1);
    EXPECT_THAT(line_after(1s), EndsWith("  3 peers"));
    sum_.left("0");
    sum_.left("never seen");
    EXPECT_THAT(line_after(1s), EndsWith("  1 peer"));
}

}  // namespace
}  // namespace shoal::client
