#include "client/session/small_torrents/first_dial.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

/// A host with a tiny torrent, whose plugin gets no ticks: its patience never ends.
class FirstDialTest : public testing::Test {
  protected:
    class Patient : public FirstDial {
      public:
        using FirstDial::FirstDial;
        void tick() override {}
    };
    static constexpr int kOwnLimit = 20;

    template <class Plugin = Patient>
    void download_beside(std::size_t others) {
        tiny_->downloading = others;
        host_.session.add_extension([tiny = tiny_](const lt::torrent_handle& torrent, lt::client_data_t) {
            return std::make_shared<Plugin>(torrent, tiny);
        });
        lt::add_torrent_params add;
        add.ti = std::make_shared<lt::torrent_info>(content_.info());
        add.save_path = content_.folder_for(1, false).string();
        add.flags = {};
        add.max_connections = kOwnLimit;
        host_.torrent = host_.session.add_torrent(add);
        ASSERT_TRUE(
            eventually([&] { return host_.torrent.status().state == lt::torrent_status::downloading; }));
    }

    /// As a tracker's answer does it: all of them before any is dialled.
    void tracker_names(const std::vector<lt::tcp::endpoint>& peers) {
        host_.torrent.add_extension([peers](const lt::torrent_handle& torrent, lt::client_data_t) {
            for (const lt::tcp::endpoint& peer : peers) torrent.connect_peer(peer, lt::peer_info::tracker);
            return std::shared_ptr<lt::torrent_plugin>();
        });
    }

    const LoopbackContent content_{1};
    const std::shared_ptr<TinyTorrents> tiny_ = std::make_shared<TinyTorrents>();
    LoopbackHost host_{1};
};

TEST_F(FirstDialTest, LeavesATorrentAloneThatIsOneOfFew) {
    download_beside(FirstDial::kMany - 2);
    EXPECT_EQ(host_.torrent.max_connections(), kOwnLimit);
}

TEST_F(FirstDialTest, TakesItFromTheLastSupplier) {
    std::vector<std::unique_ptr<LoopbackHost>> seeds;
    std::vector<lt::tcp::endpoint> endpoints;
    for (int number = 2; number < 8; ++number) {
        seeds.push_back(std::make_unique<LoopbackHost>(number));
        seeds.back()->add_torrent(content_.info(), content_.folder_for(number, true), true);
        ASSERT_TRUE(eventually([&] { return seeds.back()->done(); }));
        endpoints.push_back(seeds.back()->endpoint());
    }
    tiny_->last_supplier = endpoints[3];
    download_beside(FirstDial::kMany);
    EXPECT_EQ(host_.torrent.max_connections(), 1);
    tracker_names(endpoints);
    ASSERT_TRUE(eventually([&] { return host_.done(); }));
    EXPECT_TRUE(eventually([&] { return seeds[3]->uploaded() == LoopbackContent::kPieceSize; }));
    // libtorrent calls it a seed before the last block is written, and changes its state after that.
    ASSERT_TRUE(eventually([&] { return host_.torrent.max_connections() == kOwnLimit; }));
    EXPECT_EQ(tiny_->downloading, FirstDial::kMany);
}

TEST_F(FirstDialTest, GoesOnToOthersWhereThatOneHasNothing) {
    LoopbackHost leecher(2);
    LoopbackHost seed(3);
    leecher.add_torrent(content_.info(), content_.folder_for(2, false), false);
    seed.add_torrent(content_.info(), content_.folder_for(3, true), true);
    ASSERT_TRUE(eventually([&] { return seed.done(); }));
    tiny_->last_supplier = leecher.endpoint();
    download_beside(FirstDial::kMany);
    tracker_names({leecher.endpoint()});
    ASSERT_TRUE(eventually([&] { return host_.torrent.max_connections() == kOwnLimit; }));
    tracker_names({seed.endpoint()});
    ASSERT_TRUE(eventually([&] { return host_.done(); }));
    EXPECT_EQ(tiny_->last_supplier, seed.endpoint());
}

TEST_F(FirstDialTest, HasItsOwnLimitAgainAfterAWhile) {
    download_beside<FirstDial>(FirstDial::kMany);
    EXPECT_TRUE(eventually([&] { return host_.torrent.max_connections() == kOwnLimit; }));
}

TEST_F(FirstDialTest, KeepsALimitThatTheOwnerSetMeanwhile) {
    LoopbackHost seed(2);
    seed.add_torrent(content_.info(), content_.folder_for(2, true), true);
    download_beside(FirstDial::kMany);
    host_.torrent.set_max_connections(5);
    host_.dial(seed);
    ASSERT_TRUE(eventually([&] { return host_.done(); }));
    EXPECT_EQ(host_.torrent.max_connections(), 5);
}

bool gets_the_plugin(int pieces, bool has_tracker) {
    const LoopbackContent content(pieces);
    lt::torrent_info info = content.info();
    if (has_tracker) info.add_tracker("http://127.0.0.1:1/announce");
    LoopbackHost host(1);
    host.add_torrent(info, content.folder_for(1, false), false);
    return FirstDial::of(host.torrent, std::make_shared<TinyTorrents>()) != nullptr;
}

TEST(FirstDial, IsOnlyForATorrentOfOnePieceWithATracker) {
    EXPECT_TRUE(gets_the_plugin(1, true));
    EXPECT_FALSE(gets_the_plugin(2, true));
    EXPECT_FALSE(gets_the_plugin(1, false));
}

}  // namespace
}  // namespace shoal::client
