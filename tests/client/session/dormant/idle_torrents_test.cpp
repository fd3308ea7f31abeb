#include "client/session/dormant/idle_torrents.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr IdleTorrents::Clock::time_point kStart{1h};

TorrentActivity complete(TorrentId id, int peers = 0) {
    TorrentActivity activity;
    activity.torrent = id;
    activity.state = TorrentActivity::State::kFinished;
    activity.peers = peers;
    return activity;
}

TEST(IdleTorrents, LeaveWhenNobodyWasConnectedForAWhile) {
    IdleTorrents idle(60s);
    idle.update(complete(1), kStart);
    idle.update(complete(2, 1), kStart);
    TorrentActivity downloads = complete(3);
    downloads.state = TorrentActivity::State::kDownloading;
    idle.update(downloads, kStart);
    idle.update(complete(1), kStart + 30s);
    EXPECT_THAT(idle.take(kStart + 59s, 9), IsEmpty());
    EXPECT_THAT(idle.take(kStart + 60s, 9), ElementsAre(1));
    EXPECT_THAT(idle.take(kStart + 61s, 9), IsEmpty()) << "it had to stay, and waits anew";
    EXPECT_THAT(idle.take(kStart + 120s, 9), ElementsAre(1));
    idle.update(complete(1, 1), kStart + 120s);
    EXPECT_THAT(idle.take(kStart + 999s, 9), IsEmpty()) << "somebody came";
}

TEST(IdleTorrents, LeaveSomeAtATimeAndNeverWithoutPatience) {
    IdleTorrents idle(1s);
    for (const TorrentId id : {1U, 2U, 3U}) idle.update(complete(id), kStart);
    idle.forget(2);
    EXPECT_THAT(idle.take(kStart + 1s, 1), ElementsAre(1));
    EXPECT_THAT(idle.take(kStart + 1s, 9), ElementsAre(3));
    IdleTorrents never(0s);
    never.update(complete(1), kStart);
    EXPECT_THAT(never.take(kStart + 999h, 9), IsEmpty());
}

}  // namespace
}  // namespace shoal::client
