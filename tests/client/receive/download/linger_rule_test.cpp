#include "client/receive/download/linger_rule.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class Lingering : public testing::Test {
  protected:
    void begin(const SeedingGoals& goals, std::chrono::milliseconds download_took,
               bool has_trackers = false) {
        rule_.emplace(goals).begin(kDone, download_took, has_trackers);
    }
    /// @param counted  by a tracker that has just answered
    void see_leechers(int connected, int counted) {
        rule_->on_tracker_answered();
        status_.leechers = connected;
        status_.tracker_leechers = counted;
    }
    bool leaves_after(std::chrono::seconds time) {
        return rule_->poll(status_, kDone + time) == LingerRule::Action::kLeave;
    }

    static constexpr LingerRule::TimePoint kDone{1h};
    std::optional<LingerRule> rule_;
    TorrentStatus status_;
};

TEST_F(Lingering, LeavesAtOnceWhenNobodyNeedsUs) {
    begin({}, 60s);
    EXPECT_TRUE(leaves_after(0s));
    begin({}, 60s, true);
    see_leechers(0, 0);
    EXPECT_TRUE(leaves_after(0s));
}

TEST_F(Lingering, StaysForConnectedLeechersAndForThoseOfTheTracker) {
    begin({}, 60s, true);
    see_leechers(1, 0);
    EXPECT_FALSE(leaves_after(30s));
    see_leechers(0, 1);
    EXPECT_FALSE(leaves_after(30s));
}

TEST_F(Lingering, WaitsAShortWhileForTheTracker) {
    begin({}, 60s, true);
    status_.tracker_leechers = 1;  // from before the last piece, so it counts this host
    EXPECT_EQ(rule_->poll(status_, kDone + 2s), LingerRule::Action::kStay);
    EXPECT_TRUE(leaves_after(4s));
}

TEST_F(Lingering, AsksTheTrackersAgainWhileOnlyTheySeeLeechers) {
    begin({}, 60s, true);
    see_leechers(0, 3);
    std::string asked;
    for (int second = 0; second < 40; ++second) {
        const LingerRule::Action action = rule_->poll(status_, kDone + std::chrono::seconds(second));
        EXPECT_NE(action, LingerRule::Action::kLeave);
        if (action == LingerRule::Action::kAnnounce) asked += " " + std::to_string(second);
    }
    EXPECT_EQ(asked, " 2 6 14 24 34");
}

TEST_F(Lingering, StaysAtMostAsLongAsTheDownloadTook) {
    begin({}, 60s);
    see_leechers(5, 5);
    EXPECT_FALSE(leaves_after(59s));
    EXPECT_TRUE(leaves_after(60s));
}

TEST_F(Lingering, GivesAQuickDownloadTenSeconds) {
    begin({}, 100ms);
    see_leechers(1, 1);
    EXPECT_FALSE(leaves_after(9s));
    EXPECT_TRUE(leaves_after(10s));
}

TEST_F(Lingering, DoesAsTheUserSays) {
    begin({1h, {}, {}}, 1s);
    EXPECT_FALSE(leaves_after(59min));
    see_leechers(5, 5);
    EXPECT_TRUE(leaves_after(1h));
    begin({0s, {}, {}}, 60s, true);
    EXPECT_TRUE(leaves_after(0s));
}

TEST_F(Lingering, SeedsToARatio) {
    begin({{}, 2.0, {}}, 1s);
    status_.bytes = 1000;
    status_.uploaded = 1900;
    EXPECT_FALSE(leaves_after(24h));
    status_.uploaded = 2000;
    EXPECT_TRUE(leaves_after(24h));
}

TEST_F(Lingering, SeedsUntilOthersAreDone) {
    begin({1h, {}, 3}, 1s);
    status_.seeds = 2;
    status_.tracker_seeds = 3;
    EXPECT_FALSE(leaves_after(59min));
    EXPECT_TRUE(leaves_after(1h));
    begin({1h, {}, 3}, 1s);
    status_.seeds = 3;
    EXPECT_TRUE(leaves_after(0s));
    begin({1h, {}, 3}, 1s);
    status_.seeds = 0;
    status_.tracker_seeds = 4;
    EXPECT_TRUE(leaves_after(0s));
}

}  // namespace
}  // namespace shoal::client
