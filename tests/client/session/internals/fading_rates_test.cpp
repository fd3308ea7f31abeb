#include "client/session/internals/fading_rates.hpp"

#include <gtest/gtest.h>

#include <future>
#include <libtorrent/extensions.hpp>
#include <memory>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

struct AroundTheCall {
    lt::torrent_status before;
    lt::torrent_status after;
};

/// On the network thread, where libtorrent asks for an extension: no tick comes in between.
AroundTheCall end_rates_of(LoopbackHost& host) {
    const auto seen = std::make_shared<std::promise<AroundTheCall>>();
    host.torrent.add_extension([seen](const lt::torrent_handle& torrent, lt::client_data_t) {
        const lt::torrent_status before = torrent.status();
        end_fading_rates(torrent);
        seen->set_value({before, torrent.status()});
        return std::shared_ptr<lt::torrent_plugin>();
    });
    return seen->get_future().get();
}

TEST(FadingRates, EndAtOnceAndLeaveTotalsAndLimitAsTheyAre) {
    const LoopbackContent content;
    LoopbackHost seed(1);
    LoopbackHost host(2);
    seed.add_torrent(content.info(), content.folder_for(1, true), true);
    host.add_torrent(content.info(), content.folder_for(2, false), false);
    host.torrent.set_max_connections(17);
    host.dial(seed);
    // libtorrent adds to this figure with its tick, which also sets the rate.
    ASSERT_TRUE(eventually([&] {
        const lt::torrent_status status = host.torrent.status();
        return status.is_seeding && status.all_time_download == status.total_payload_download;
    }));
    const auto [before, after] = end_rates_of(host);
    EXPECT_GT(before.download_payload_rate, 0);
    EXPECT_EQ(after.download_payload_rate, 0);
    EXPECT_EQ(after.download_rate, 0);
    EXPECT_EQ(after.total_payload_download, before.total_payload_download);
    EXPECT_EQ(after.all_time_download, before.all_time_download);
    EXPECT_EQ(after.connections_limit, 17);
}

}  // namespace
}  // namespace shoal::client
