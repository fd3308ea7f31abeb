#include "client/swarm/network_thread.hpp"

#include <gtest/gtest.h>

#include <thread>

#include "tests/client/loopback_swarm.hpp"

namespace shoal::client {
namespace {

TEST(NetworkThread, AnswersQuestionsToLibtorrent) {
    const LoopbackContent content(1);
    LoopbackHost host(1);
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    std::thread::id asker;
    const auto info = on_network_thread(host.session, [&] {
        asker = std::this_thread::get_id();
        return host.torrent.torrent_file();
    });
    EXPECT_EQ(info->info_hashes(), content.info().info_hashes());
    EXPECT_NE(asker, std::this_thread::get_id());
}

TEST(NetworkThread, ThrowsAtTheCaller) {
    LoopbackHost host(1);
    const lt::torrent_handle gone;
    EXPECT_THROW(on_network_thread(host.session, [&] { return gone.torrent_file(); }), lt::system_error);
    EXPECT_TRUE(host.session.get_torrents().empty()) << "the session goes on";
}

}  // namespace
}  // namespace shoal::client
