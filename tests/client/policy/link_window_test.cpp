#include "client/policy/link_window.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <vector>

#include "tests/client/policy/ration_origin.hpp"

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;

/// Torrents of one origin with a window of four, and one clock.
class SharedLink : public testing::Test {
  protected:
    Origin& add(std::uint32_t pieces, const std::vector<PeerId>& hosts = {1, 2, 3, 4}, int priority = 0) {
        Origin& torrent = *torrents_.emplace_back(std::make_unique<Origin>(pieces, link_, priority));
        torrent.now = now_;
        for (const PeerId host : hosts) torrent.join(host);
        link_->tell();
        return torrent;
    }
    void pass(Duration time) {
        now_ += time;
        for (const auto& torrent : torrents_) torrent->now = now_;
    }
    void tick(Duration time = 1s) {
        pass(time);
        for (const auto& torrent : torrents_) torrent->after(0s);
        link_->tell();
    }
    /// Each piece that is out of this torrent arrives, 10 ms from now.
    void finish_round(Origin& torrent) {
        pass(10ms);
        for (const auto& [peer, pieces] : std::map(torrent.shown)) {
            for (const PieceIndex piece : pieces) {
                torrent.send_all(peer, piece);
                torrent.claim(peer, piece);
            }
        }
        link_->tell();
    }
    /// Its peers ask for what they were shown, and get a block: slow, but not stalled.
    void trickle(Origin& torrent) {
        for (const auto& [peer, pieces] : torrent.shown) {
            for (const PieceIndex piece : pieces) {
                ASSERT_EQ(torrent.ration.request(peer, piece, now_), Ration::Answer::kYes);
                torrent.ration.sent(peer, piece, 1, now_);
            }
        }
    }
    [[nodiscard]] std::size_t shown_in_all() const {
        std::size_t sum = 0;
        for (const auto& torrent : torrents_) sum += torrent->shown_in_all();
        return sum;
    }

    std::shared_ptr<LinkWindow> link_ = std::make_shared<LinkWindow>();
    std::vector<std::unique_ptr<Origin>> torrents_;
    TimePoint now_ = TimePoint() + 1h;
};

TEST_F(SharedLink, FiftyTorrentsHaveOneWindow) {
    for (int i = 0; i < 50; ++i) add(8);
    EXPECT_EQ(shown_in_all(), 4U);
    EXPECT_EQ(torrents_.front()->shown_in_all(), 4U);
}

TEST_F(SharedLink, TheOldestTorrentIsSentWholeBeforeTheNextBegins) {
    Origin& first = add(8);
    Origin& second = add(8);
    Origin& third = add(8);
    finish_round(first);
    EXPECT_EQ(first.offers.size(), 8U);
    EXPECT_TRUE(second.offers.empty());
    finish_round(first);
    EXPECT_EQ(second.shown_in_all(), 4U) << "told although nothing happened in its own swarm";
    EXPECT_TRUE(third.offers.empty());
}

TEST_F(SharedLink, TheTorrentWithLeastLeftGetsTheNextPlaces) {
    Origin& bulk = add(100);
    const Origin& urgent = add(8);
    finish_round(bulk);
    EXPECT_EQ(urgent.shown_in_all(), 4U);
    EXPECT_EQ(bulk.shown_in_all(), 0U);
}

TEST_F(SharedLink, PriorityComesBeforeSizeButStarvesNothing) {
    Origin& small = add(8);
    Origin& important = add(100, {1, 2, 3, 4}, 1);
    finish_round(small);
    EXPECT_EQ(important.shown_in_all(), 4U);
    EXPECT_EQ(small.shown_in_all(), 0U);
    trickle(important);
    tick();
    EXPECT_GT(small.shown_in_all(), 0U);
}

TEST_F(SharedLink, ATorrentThatTheSwarmHasStaysHiddenWhileOthersWait) {
    Origin& first = add(4);
    Origin& second = add(8);
    finish_round(first);
    EXPECT_EQ(first.ration.status().safe, 4U);
    EXPECT_FALSE(first.ration.released());
    finish_round(second);
    EXPECT_TRUE(first.ration.released()) << "the last pieces of the second are out";
    EXPECT_THAT(first.released_to, testing::ElementsAre(1, 2, 3, 4));
}

TEST_F(SharedLink, ItIsShownAfterAllWhereItsPeersDoNotServeEachOther) {
    Origin& first = add(4);
    Origin& second = add(10'000);
    finish_round(first);
    const TimePoint held = now_;
    while (!first.ration.released() && now_ - held < 20s) {
        finish_round(second);
        tick(0s);
    }
    EXPECT_GE(now_ - held, RationOptions().longest_hold);
    EXPECT_LT(now_ - held, RationOptions().longest_hold + 1s);
}

TEST_F(SharedLink, ATorrentWhosePeersAreCompleteIsReleasedAtOnce) {
    Origin& first = add(4);
    add(100);
    finish_round(first);
    for (PeerId peer = 1; peer <= 4; ++peer) first.ration.peer_has_all(peer, now_);
    EXPECT_TRUE(first.ration.released());
}

TEST_F(SharedLink, AHostWithoutAPieceComesBeforeAnOlderTorrentOfAnotherHost) {
    Origin& first = add(100, {1});
    finish_round(first);
    ASSERT_EQ(first.shown_in_all(), 4U);
    Origin& second = add(100, {2});
    for (int round = 0; round < 3; ++round) {
        finish_round(first);
        finish_round(second);
    }
    EXPECT_EQ(first.shown_in_all(), 2U);
    EXPECT_EQ(second.shown_in_all(), 2U);
}

TEST_F(SharedLink, ASlowTorrentHoldsUpAQuickOneForASecondAtMost) {
    Origin& slow = add(100);
    Origin& quick = add(100);
    trickle(slow);
    EXPECT_EQ(quick.shown_in_all(), 0U);
    tick();
    EXPECT_EQ(quick.shown_in_all(), 1U) << "beyond the window";
    finish_round(quick);
    EXPECT_EQ(quick.shown_in_all(), 4U);
    EXPECT_EQ(slow.shown_in_all(), 4U) << "it keeps its pieces";
}

TEST_F(SharedLink, OnASlowLinkNoMoreThanTwoWindowsAreOut) {
    for (int i = 0; i < 50; ++i) add(8);
    for (int seconds = 0; seconds < 20; ++seconds) {
        for (const auto& torrent : torrents_) trickle(*torrent);
        tick();
    }
    EXPECT_EQ(shown_in_all(), 8U);
}

TEST_F(SharedLink, WaitingInLineIsNoReasonToGiveUp) {
    for (int i = 0; i < 10; ++i) add(8);
    for (int seconds = 0; seconds < 110; ++seconds) {
        for (const auto& torrent : torrents_) trickle(*torrent);
        tick();
    }
    Origin& last = *torrents_.back();
    // Those before it make just enough progress to go on.
    for (const auto& torrent : torrents_) {
        if (torrent.get() != &last && torrent->shown_in_all() > 0) finish_round(*torrent);
    }
    for (int seconds = 0; seconds < 20; ++seconds) {
        for (const auto& torrent : torrents_) trickle(*torrent);
        tick();
    }
    EXPECT_FALSE(last.ration.released());
}

TEST_F(SharedLink, ATorrentWhosePeersKeepLeavingWithTheirPiecesLosesItsTurn) {
    Origin& abused = add(100, {11, 12, 13, 14, 15, 16, 17, 18});
    Origin& second = add(100);
    for (PeerId peer = 11; peer <= 18; ++peer) {
        abused.leave(peer);
        abused.join(peer + 10);
    }
    link_->tell();
    EXPECT_EQ(second.shown_in_all(), 4U);
}

TEST_F(SharedLink, ATorrentThatIsRemovedLeavesItsPlaces) {
    add(100);
    Origin& second = add(100);
    torrents_.erase(torrents_.begin());
    tick();
    EXPECT_EQ(second.shown_in_all(), 4U);
}

TEST_F(SharedLink, NoPlaceIsLostWhateverComesAndGoes) {
    std::mt19937 random(1);
    for (int step = 0; step < 5000; ++step) {
        if (torrents_.size() < 10) add(2 + static_cast<std::uint32_t>(random() % 20));
        const auto which = torrents_.begin() + static_cast<std::ptrdiff_t>(random() % torrents_.size());
        Origin& torrent = **which;
        const auto peer = static_cast<PeerId>(1 + random() % 4);
        const auto what = random() % 20;
        if (what == 0 || torrent.ration.released()) {
            torrents_.erase(which);
        } else if (what == 1) {
            torrent.leave(peer);
            torrent.join(peer);
        } else if (what == 2) {
            tick();
        } else if (!torrent.shown[peer].empty()) {
            torrent.finish_one(peer);
        }
        link_->tell();
        pass(1ms);
    }
    torrents_.clear();
    Origin& last = add(8);
    EXPECT_EQ(last.shown_in_all(), 4U);
    finish_round(last);
    finish_round(last);
    EXPECT_TRUE(last.ration.released());
}

}  // namespace
}  // namespace shoal::policy
