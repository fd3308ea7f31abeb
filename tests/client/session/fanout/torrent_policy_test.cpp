#include "client/session/fanout/torrent_policy.hpp"

#include <gtest/gtest.h>

#include <memory>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

// libtorrent 2.0.11 makes this early call itself. The test repeats it so that it also fails with 2.0.8.
TEST(TorrentPolicyTest, AnOriginRationsAlthoughItsFilesWereReportedCheckedTooEarly) {
    const LoopbackContent content;
    const auto view = std::make_shared<FanOutView>();
    LoopbackHost origin(1);
    origin.session.add_extension([view](const lt::torrent_handle& torrent, lt::client_data_t) {
        auto plugin = std::make_shared<TorrentPolicy>(torrent, std::make_shared<const FanOutOptions>(), 1, 1,
                                                      view, std::make_shared<Uplink>());
        plugin->on_files_checked();
        return plugin;
    });
    origin.add_torrent(content.info(), content.folder_for(1, true), false);
    ASSERT_TRUE(eventually([&] { return origin.done(); }));

    LoopbackHost leecher(2);
    leecher.add_torrent(content.info(), content.folder_for(2, false), false);
    leecher.dial(origin);
    ASSERT_TRUE(eventually([&] { return leecher.done(); }));
    const Lock lock(view->mutex);
    EXPECT_TRUE(view->ration.has_value());
}

}  // namespace
}  // namespace shoal::client
