#include "client/receive/download/lingering.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using Next = Lingering::Next;

constexpr Lingering::TimePoint kDone{1h};

TorrentStatus alone() {
    TorrentStatus status;
    status.bytes = 1000;
    return status;
}

TEST(Lingering, LeavesWhenNobodyIsLeft) {
    Lingering lingering({});
    lingering.begin(kDone, 1min);
    EXPECT_EQ(lingering.look(alone(), kDone), Next::kLeave);
}

TEST(Lingering, WaitsForTheTrackersCount) {
    Lingering lingering({});
    lingering.has_trackers(true);
    lingering.begin(kDone, 1min);
    EXPECT_EQ(lingering.look(alone(), kDone), Next::kStay);
    lingering.tracker_answered();
    EXPECT_EQ(lingering.look(alone(), kDone + 1s), Next::kLeave);
}

TEST(Lingering, AsksTheTrackersAgainWhileOnlyTheySeeLeechers) {
    Lingering lingering({});
    lingering.tracker_answered();
    lingering.begin(kDone, 1min);
    TorrentStatus status = alone();
    status.tracker_leechers = 3;
    std::string asked;
    for (int second = 0; second < 40; ++second)
        if (lingering.look(status, kDone + std::chrono::seconds(second)) == Next::kAskTrackers)
            asked += " " + std::to_string(second);
    EXPECT_EQ(asked, " 2 6 14 24 34");
}

TEST(Lingering, CountsWhoWasDoneAndHasLeft) {
    SeedingGoals goals;
    goals.peers_done = 2;
    Lingering lingering(goals);
    lingering.begin(kDone, 1min);
    TorrentStatus status = alone();
    status.seeds = 1;
    EXPECT_NE(lingering.look(status, kDone), Next::kLeave);
    status.seeds = 2;
    EXPECT_EQ(lingering.look(status, kDone + 1s), Next::kLeave);
}

}  // namespace
}  // namespace shoal::client
