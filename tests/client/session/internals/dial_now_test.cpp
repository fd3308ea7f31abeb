#include "client/session/internals/dial_now.hpp"

#include <gtest/gtest.h>

#include "client/session/wire/network_thread.hpp"
#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

TEST(DialNow, ConnectsWithinTheCallMoreOftenThanLibtorrentAllows) {
    LoopbackContent content;
    lt::session_params params = LoopbackHost::params(0);
    params.settings.set_int(lt::settings_pack::torrent_connect_boost, 1);
    LoopbackHost host(0, std::move(params));
    host.session.add_extension(
        [](const lt::torrent_handle&, lt::client_data_t) { return std::make_shared<DialNow>(); });
    host.add_torrent(content.info(), content.folder_for(0, false), false);
    const lt::torrent_handle torrent = host.session.get_torrents().front();
    ASSERT_TRUE(eventually([&] { return torrent.status().state == lt::torrent_status::downloading; }));
    lt::io_context unused;
    on_network_thread(host.session, [&] {
        for (int count = 1; count <= 3; ++count) {
            const lt::tcp::acceptor peer(unused, {lt::make_address("127.0.1." + std::to_string(count)), 0});
            torrent.connect_peer(peer.local_endpoint());
            DialNow::dial(torrent);
            EXPECT_EQ(torrent.status().num_connections, count);
        }
    });
}

}  // namespace
}  // namespace shoal::client
