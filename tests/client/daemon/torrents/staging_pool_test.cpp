#include "client/daemon/torrents/staging_pool.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <memory>

#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

class StagingPoolTest : public testing::Test {
  protected:
    StagingPoolTest() {
        torrent.record.folder = folder.path().string();
        torrent.record.hash = std::string(40, 'a');
        pool->open(torrent);
    }
    [[nodiscard]] bool directory_exists() const {
        return std::filesystem::exists(torrent.destination.staging_layout().folder());
    }

    test::TemporaryFolder folder;
    StateStore store{folder / "state"};
    client::FakeSwarm swarm;
    TorrentTable table;
    JoinQueue queue{table};
    StateHealth health;
    StateSaver saver{table, store, health, swarm, {}, {}};
    std::unique_ptr<StagingPool> pool = std::make_unique<StagingPool>(saver, queue);
    Torrent torrent;
};

TEST_F(StagingPoolTest, ARetiredDirectoryStaysUntilTheStateIsFlushed) {
    pool->retire(torrent);
    pool->remove_spares();
    EXPECT_EQ(pool->retired(), 1U);
    EXPECT_TRUE(directory_exists());
    pool->flush_state();
    EXPECT_EQ(pool->retired(), 0U);
    EXPECT_FALSE(directory_exists());
}

TEST_F(StagingPoolTest, AnUnflushedDirectoryOutlivesThePool) {
    pool->retire(torrent);
    pool.reset();
    EXPECT_TRUE(directory_exists()) << "the next start needs it to recognise the delivery";
}

TEST_F(StagingPoolTest, ASpareIsKeptForAWaitingTorrentAndRemovedWithThePool) {
    queue.wait(Torrent());
    pool->retire(torrent);
    pool->flush_state();
    EXPECT_TRUE(directory_exists());
    pool.reset();
    EXPECT_FALSE(directory_exists());
}

}  // namespace
}  // namespace shoal::daemon
