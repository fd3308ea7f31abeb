#include "client/session/small_torrents/known_supplier.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <libtorrent/alert_types.hpp>
#include <memory>
#include <vector>

#include "client/session/transport/plain_handshake.hpp"
#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

/// A host whose tracker never answers, and which dials only where something makes it do so at once.
class KnownSupplierTest : public testing::Test {
  protected:
    static constexpr const char* kTracker = "http://127.0.0.1:1/announce";

    static lt::session_params without_rounds_of_dials() {
        lt::session_params params = LoopbackHost::params(1);
        params.settings.set_int(lt::settings_pack::connection_speed, 0);
        params.settings.set_int(lt::settings_pack::min_reconnect_time, 3600);
        params.settings.set_int(lt::settings_pack::alert_mask, lt::alert_category::connect);
        return params;
    }

    KnownSupplierTest() {
        info_.add_tracker(kTracker);
        host_.session.add_extension([others = others_](const lt::torrent_handle& torrent, lt::client_data_t) {
            return KnownSupplier::of(torrent, others);
        });
        host_.session.add_extension([](const lt::torrent_handle&, lt::client_data_t) {
            return std::make_shared<PlainHandshake>(true);
        });
    }

    void remember(const std::string& tracker, std::chrono::minutes age = {}) {
        others_->last_suppliers[tracker] = {seed_.endpoint(), std::chrono::steady_clock::now() - age};
    }
    void seed() {
        seed_.add_torrent(info_, content_.folder_for(2, true), true);
        ASSERT_TRUE(eventually([&] { return seed_.done(); }));
    }
    void download(lt::torrent_flags_t flags = {}) {
        lt::add_torrent_params add;
        add.ti = std::make_shared<lt::torrent_info>(info_);
        add.save_path = content_.folder_for(1, false).string();
        add.flags = flags;
        host_.torrent = host_.session.add_torrent(add);
        ASSERT_TRUE(eventually([&] {
            return host_.torrent.status().state >= lt::torrent_status::downloading &&
                   host_.torrent.status().state <= lt::torrent_status::seeding;
        }));
    }
    void dial_in_rounds() {
        lt::settings_pack dials;
        dials.set_int(lt::settings_pack::connection_speed, 10);
        host_.session.apply_settings(dials);
    }
    [[nodiscard]] int peers_known() const { return host_.torrent.status().list_peers; }

    const LoopbackContent content_{2};
    lt::torrent_info info_ = content_.info();
    const std::shared_ptr<SmallTorrents> others_ = std::make_shared<SmallTorrents>();
    LoopbackHost seed_{2};
    LoopbackHost host_{1, without_rounds_of_dials()};
};

TEST_F(KnownSupplierTest, TakesItFromTheLastSupplierWithoutAnAnswerOfTheTracker) {
    seed();
    remember(kTracker);
    download();
    EXPECT_TRUE(eventually([&] { return host_.done(); }));
}

TEST_F(KnownSupplierTest, RemembersWhoBroughtAPiece) {
    seed();
    download();
    dial_in_rounds();
    host_.dial(seed_);
    ASSERT_TRUE(eventually([&] { return host_.torrent.status().state == lt::torrent_status::seeding; }));
    EXPECT_EQ(others_->last_suppliers.at(kTracker).peer, seed_.endpoint());
    EXPECT_EQ(others_->downloading, 0U);
}

TEST_F(KnownSupplierTest, TellsThePeerOfAnotherTrackerNothing) {
    remember("http://127.0.0.1:2/announce");
    download();
    EXPECT_EQ(peers_known(), 0);
}

TEST_F(KnownSupplierTest, ForgetsASupplierOfLongAgo) {
    remember(kTracker, 2 * KnownSupplier::kRemembered);
    download();
    EXPECT_EQ(peers_known(), 0);
}

TEST_F(KnownSupplierTest, WaitsForTheTrackerAsOneOfMany) {
    remember(kTracker);
    others_->downloading = KnownSupplier::kMany;
    download();
    EXPECT_EQ(peers_known(), 0);
}

TEST_F(KnownSupplierTest, LeavesAPausedTorrentPaused) {
    remember(kTracker);
    download(lt::torrent_flags::paused);
    EXPECT_TRUE(host_.torrent.flags() & lt::torrent_flags::paused);
    EXPECT_EQ(peers_known(), 0);
}

TEST_F(KnownSupplierTest, APeerThatGetsTheTorrentLaterIsDialledAsSoonAsItIsNamed) {
    remember(kTracker);
    download();
    ASSERT_TRUE(eventually([&] {
        std::vector<lt::alert*> alerts;
        host_.session.pop_alerts(&alerts);
        return std::any_of(alerts.begin(), alerts.end(), [](const lt::alert* alert) {
            return alert->type() == lt::peer_disconnected_alert::alert_type;
        });
    }));
    EXPECT_EQ(host_.torrent.status().connect_candidates, 0) << "it is not tried again";
    seed();
    dial_in_rounds();
    host_.torrent.connect_peer(seed_.endpoint(), lt::peer_info::tracker);
    EXPECT_TRUE(eventually([&] { return host_.done(); }));
}

TEST(KnownSupplier, IsNotForAPrivateTorrent) {
    for (const bool is_private : {false, true}) {
        lt::file_storage files;
        files.add_file("content", 1);
        lt::create_torrent create(files, 0, lt::create_torrent::v1_only);
        create.set_hash(lt::piece_index_t(0), lt::sha1_hash::max());
        create.add_tracker("http://127.0.0.1:1/announce");
        create.set_priv(is_private);
        std::vector<char> bytes;
        lt::bencode(std::back_inserter(bytes), create.generate());
        const test::TemporaryFolder folder;
        LoopbackHost host(1);
        host.add_torrent(lt::torrent_info(bytes, lt::from_span), folder.path(), false);
        EXPECT_EQ(KnownSupplier::of(host.torrent, std::make_shared<SmallTorrents>()) == nullptr, is_private);
    }
}

}  // namespace
}  // namespace shoal::client
