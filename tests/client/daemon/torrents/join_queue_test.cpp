#include "client/daemon/torrents/join_queue.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <vector>

namespace shoal::daemon {
namespace {

using testing::ElementsAre;
using enum TorrentPriority;

class JoinQueueTest : public testing::Test {
  protected:
    Torrent& add(TorrentPriority priority) {
        auto torrent = std::make_unique<Torrent>();
        torrent->record.number = ++last_;
        torrent->record.settings.priority = priority;
        return table_.insert(std::move(torrent));
    }
    Torrent& add_waiting(TorrentPriority priority = kNormal) {
        Torrent& torrent = add(priority);
        torrent.begin(Queued{});
        queue_.wait(torrent);
        return torrent;
    }
    void join(Torrent& torrent) {
        torrent.end_work();
        queue_.joined(torrent, 0);
    }
    void join_many(std::size_t count) {
        for (std::size_t i = 0; i < count; ++i) join(add(kNormal));
    }
    /// All that there is room for.
    std::vector<TorrentNumber> let_join() {
        std::vector<TorrentNumber> joined;
        while (Torrent* const torrent = queue_.next()) {
            join(*torrent);
            joined.push_back(torrent->number());
        }
        return joined;
    }

    TorrentNumber last_ = 0;
    TorrentTable table_;
    JoinQueue queue_{table_};
};

TEST_F(JoinQueueTest, TheHighestPriorityIsFirstAndThenWhoCameFirst) {
    add_waiting(kLow);
    add_waiting();
    add_waiting(kHigh);
    add_waiting();
    add_waiting(kHigh);
    EXPECT_THAT(let_join(), ElementsAre(3, 5, 2, 4, 1));
}

TEST_F(JoinQueueTest, HighPriorityNeedNotWaitForThoseUnderWay) {
    join_many(JoinQueue::kUnderWay);
    EXPECT_TRUE(queue_.full(add(kNormal)));
    EXPECT_FALSE(queue_.full(add(kHigh)));
    add_waiting();
    const TorrentNumber urgent = add_waiting(kHigh).number();
    EXPECT_THAT(let_join(), ElementsAre(urgent));
    join_many(JoinQueue::kUrgent);
    EXPECT_TRUE(queue_.full(add(kHigh)));
}

TEST_F(JoinQueueTest, ALimitLetsFewerJoinAndLeavesRoomForHighPriority) {
    queue_.limit(2);
    for (int i = 0; i < 3; ++i) add_waiting();
    EXPECT_THAT(let_join(), ElementsAre(1, 2));
    for (int i = 0; i < 3; ++i) add_waiting(kHigh);
    EXPECT_THAT(let_join(), ElementsAre(4, 5));
}

TEST_F(JoinQueueTest, OneThatGetsNothingMakesRoomLaterWhereASeedIsThere) {
    Torrent& with_a_seed = add(kNormal);
    join(with_a_seed);
    with_a_seed.activity.seeds = 1;
    Torrent& without = add(kNormal);
    join(without);
    queue_.tick(JoinQueue::kPatience - 1);
    EXPECT_THAT(queue_.under_way(), ElementsAre(1, 2));
    queue_.tick(JoinQueue::kPatience);
    EXPECT_THAT(queue_.under_way(), ElementsAre(1));
    queue_.tick(JoinQueue::kPatienceWithASeed);
    EXPECT_THAT(queue_.under_way(), ElementsAre());
}

TEST_F(JoinQueueTest, NobodyPassesThoseThatWaitWithTheSamePriority) {
    add_waiting();
    EXPECT_TRUE(queue_.full(add(kNormal)));
    EXPECT_TRUE(queue_.full(add(kLow)));
    EXPECT_FALSE(queue_.full(add(kHigh)));
}

TEST_F(JoinQueueTest, AChangedPriorityCountsOnce) {
    Torrent& raised = add_waiting();
    Torrent& lowered = add_waiting(kHigh);
    add_waiting();
    raised.record.settings.priority = kHigh;
    queue_.wait(raised);
    lowered.record.settings.priority = kLow;
    queue_.wait(lowered);
    EXPECT_THAT(let_join(), ElementsAre(1, 3, 2));
}

}  // namespace
}  // namespace shoal::daemon
