#include "client/daemon/torrents/torrent.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::daemon {
namespace {

using client::TorrentActivity;

TEST(Torrent, OwnsItsPlaceUnlessTheContentIsElsewhereOrSomebodyElses) {
    Torrent torrent;
    EXPECT_FALSE(torrent.owns_place());
    torrent.has_metadata = true;
    EXPECT_TRUE(torrent.owns_place());
    for (const auto& state :
         std::vector<TorrentRecord::Stored>{{.staged = true}, {.foreign = true}, {.displaced = true}}) {
        torrent.record.restore(state);
        EXPECT_FALSE(torrent.owns_place());
    }
}

TEST(Torrent, CountsOnFromEarlierRuns) {
    Torrent torrent;
    torrent.record.downloaded = 100;
    torrent.record.uploaded = 70;
    torrent.record.corrupt = 5;
    torrent.activity.downloaded = 30;
    torrent.activity.uploaded = 90;
    torrent.activity.failed = 2;
    for (int left_the_swarm = 0; left_the_swarm < 2; ++left_the_swarm) {
        EXPECT_EQ(torrent.downloaded(), 130u);
        EXPECT_EQ(torrent.uploaded(), 160u);
        EXPECT_EQ(torrent.corrupt(), 7u);
        torrent.end_run(1000);
    }
}

TEST(Torrent, ItsClockRunsWithoutNewsButNotWhilePaused) {
    Torrent torrent;
    torrent.activity_at = 1000;
    torrent.activity.seconds_active = 50;
    torrent.activity.seconds_seeding = 20;
    torrent.activity.state = TorrentActivity::State::kDownloading;
    EXPECT_EQ(torrent.seconds_downloading(1010), 40);
    EXPECT_EQ(torrent.seconds_seeding(1010), 20);
    torrent.activity.state = TorrentActivity::State::kFinished;
    EXPECT_EQ(torrent.seconds_downloading(1010), 30);
    EXPECT_EQ(torrent.seconds_seeding(1010), 30);
    EXPECT_EQ(torrent.as_saved(1010).seconds_seeding, 30);
    torrent.activity.paused = true;
    EXPECT_EQ(torrent.seconds_seeding(1010), 20);
    torrent.activity.paused = false;
    EXPECT_EQ(torrent.seconds_seeding(900), 20) << "a clock that was set back";
}

TEST(Torrent, IsNotFlushedWhileItsContentMoves) {
    Torrent torrent;
    EXPECT_TRUE(torrent.await_flush());
    torrent.begin(Relocating{});
    EXPECT_FALSE(torrent.await_flush());
    EXPECT_TRUE(std::holds_alternative<Relocating>(torrent.end_work()));
    EXPECT_TRUE(torrent.is<Settled>());
}

TEST(Torrent, ADeliveryEndsWithItsLastFileAndRemembersNewChoices) {
    Torrent torrent;
    EXPECT_FALSE(torrent.defer_choices());
    EXPECT_FALSE(torrent.count_placed_file());
    torrent.begin(Delivering{2, false, nullptr});
    EXPECT_TRUE(torrent.defer_choices());
    EXPECT_FALSE(torrent.count_placed_file());
    EXPECT_TRUE(torrent.count_placed_file());
    EXPECT_TRUE(std::get<Delivering>(torrent.end_work()).choices_changed);
}

TEST(Torrent, IsComparedMoreStrictlyIfTheUserAsks) {
    Torrent torrent;
    torrent.record.done_at = 1;
    EXPECT_EQ(torrent.match(), manifest::Match::kBytes);
    EXPECT_EQ(torrent.match(true), manifest::Match::kTree);
}

}  // namespace
}  // namespace shoal::daemon
