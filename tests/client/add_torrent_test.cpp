#include "client/swarm/add_torrent.hpp"

#include <gtest/gtest.h>

#include <memory>

#include "tests/client/loopback_swarm.hpp"

namespace shoal::client {
namespace {

TEST(AddTorrent, GivesTheHandleOrWhatLibtorrentRefuses) {
    const LoopbackContent content(1);
    LoopbackHost host(1);
    lt::add_torrent_params params;
    params.ti = std::make_shared<lt::torrent_info>(content.info());
    params.save_path = content.folder_for(1, false).string();
    params.flags = lt::torrent_flags::duplicate_is_error;
    lt::error_code error;
    EXPECT_EQ(add_torrent(host.session, params, error).info_hashes(), content.info().info_hashes());
    EXPECT_FALSE(error);
    add_torrent(host.session, params, error);
    EXPECT_EQ(error, lt::errors::duplicate_torrent);
}

}  // namespace
}  // namespace shoal::client
