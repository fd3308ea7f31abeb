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
        tiny_->downloading = tiny_->tiny_downloading = others;
        host_.session.add_extension([tiny = tiny_](const lt::torrent_handle& torrent, lt::client_data_t) {
            return std::make_shared<Plugin>(torrent, tiny);
        });
        lt::add_torrent_params add;
        add.ti = info_;
        add.save_path = content_.folder_for(1, false).string();
        add.flags = {};
        add.max_connections = kOwnLimit;
        host_.torrent = host_.session.add_torrent(add);
        ASSERT_TRUE(
            eventually([&] { return host_.torrent.status().state == lt::torrent_status::downloading; }));
    }

    /// The torrent has no tracker, so its key is empty.
    void remember(const lt::tcp::endpoint& peer) {
        tiny_->last_suppliers[""] = {peer, std::chrono::steady_clock::now()};
    }

    /// As a tracker's answer does it: all of them before any is dialled, and without the flag that
    /// asks for an encrypted handshake, which sometimes fails in libtorrent.
    void tracker_names(const std::vector<lt::tcp::endpoint>& peers) {
        host_.torrent.add_extension([peers](const lt::torrent_handle& torrent, lt::client_data_t) {
            for (const lt::tcp::endpoint& peer : peers)
                torrent.connect_peer(peer, lt::peer_info::tracker, {});
            return std::shared_ptr<lt::torrent_plugin>();
        });
    }

    const LoopbackContent content_{1};
    std::shared_ptr<lt::torrent_info> info_ = std::make_shared<lt::torrent_info>(content_.info());
    const std::shared_ptr<SmallTorrents> tiny_ = std::make_shared<SmallTorrents>();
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
    remember(endpoints[3]);
    download_beside(FirstDial::kMany);
    EXPECT_EQ(host_.torrent.max_connections(), 1);
    tracker_names(endpoints);
    ASSERT_TRUE(eventually([&] { return host_.done(); }));
    EXPECT_TRUE(eventually([&] { return seeds[3]->uploaded() == LoopbackContent::kPieceSize; }));
    // libtorrent calls it a seed before the last block is written, and changes its state after that.
    ASSERT_TRUE(eventually([&] { return host_.torrent.max_connections() == kOwnLimit; }));
    EXPECT_EQ(tiny_->downloading, FirstDial::kMany);
    EXPECT_EQ(tiny_->tiny_downloading, FirstDial::kMany);
}

TEST_F(FirstDialTest, GoesOnToOthersWhereThatOneHasNothing) {
    LoopbackHost leecher(2);
    LoopbackHost seed(3);
    leecher.add_torrent(content_.info(), content_.folder_for(2, false), false);
    seed.add_torrent(content_.info(), content_.folder_for(3, true), true);
    ASSERT_TRUE(eventually([&] { return seed.done(); }));
    remember(leecher.endpoint());
    download_beside(FirstDial::kMany);
    tracker_names({leecher.endpoint()});
    ASSERT_TRUE(eventually([&] { return host_.torrent.max_connections() == kOwnLimit; }));
    tracker_names({seed.endpoint()});
    ASSERT_TRUE(eventually([&] { return host_.done(); }));
    EXPECT_EQ(tiny_->last_suppliers.at("").peer, seed.endpoint());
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

TEST_F(FirstDialTest, KeepsTheSupplierOfAPrivateTorrentApartAndNeverGuessesIt) {
    lt::file_storage files = content_.info().files();
    lt::create_torrent create(files, LoopbackContent::kPieceSize, lt::create_torrent::v1_only);
    create.set_hash(lt::piece_index_t(0), content_.info().hash_for_piece(lt::piece_index_t(0)));
    create.set_priv(true);
    std::vector<char> bytes;
    lt::bencode(std::back_inserter(bytes), create.generate());
    info_ = std::make_shared<lt::torrent_info>(bytes, lt::from_span);
    LoopbackHost seed(2);
    const LoopbackHost earlier(3);
    seed.add_torrent(*info_, content_.folder_for(2, true), true);
    ASSERT_TRUE(eventually([&] { return seed.done(); }));
    tiny_->last_suppliers["private "] = {earlier.endpoint(), std::chrono::steady_clock::now()};
    download_beside(0);
    EXPECT_EQ(host_.torrent.status().list_peers, 0);
    EXPECT_EQ(tiny_->downloading, 0U);
    host_.dial(seed);
    ASSERT_TRUE(eventually([&] { return host_.torrent.status().state == lt::torrent_status::seeding; }));
    EXPECT_EQ(tiny_->last_suppliers.at("private ").peer, seed.endpoint());
    EXPECT_EQ(tiny_->last_suppliers.size(), 1U);
}

bool gets_the_plugin(int pieces, bool has_tracker) {
    const LoopbackContent content(pieces);
    lt::torrent_info info = content.info();
    if (has_tracker) info.add_tracker("http://127.0.0.1:1/announce");
    LoopbackHost host(1);
    host.add_torrent(info, content.folder_for(1, false), false);
    return FirstDial::of(host.torrent, std::make_shared<SmallTorrents>()) != nullptr;
}

TEST(FirstDial, IsOnlyForATorrentOfOnePieceWithATracker) {
    EXPECT_TRUE(gets_the_plugin(1, true));
    EXPECT_FALSE(gets_the_plugin(2, true));
    EXPECT_FALSE(gets_the_plugin(1, false));
}

}  // namespace
}  // namespace shoal::client
