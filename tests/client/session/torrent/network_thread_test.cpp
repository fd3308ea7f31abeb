#include "client/session/wire/network_thread.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <thread>

#include "tests/client/session/loopback_swarm.hpp"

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

TEST(NetworkThread, GivesTheHandleOrWhatLibtorrentRefuses) {
    const LoopbackContent content(1);
    LoopbackHost host(1);
    lt::add_torrent_params params;
    params.ti = std::make_shared<lt::torrent_info>(content.info());
    params.save_path = content.folder_for(1, false).string();
    params.flags = lt::torrent_flags::duplicate_is_error;
    lt::error_code error;
    const auto add = [&] { return host.session.add_torrent(params, error); };
    EXPECT_EQ(on_network_thread(host.session, add).info_hashes(), content.info().info_hashes());
    EXPECT_FALSE(error);
    on_network_thread(host.session, add);
    EXPECT_EQ(error, lt::errors::duplicate_torrent);
}

TEST(NetworkThread, ThrowsAtTheCaller) {
    LoopbackHost host(1);
    const lt::torrent_handle gone;
    EXPECT_THROW(on_network_thread(host.session, [&] { return gone.status(); }), lt::system_error);
    EXPECT_TRUE(host.session.get_torrents().empty()) << "the session goes on";
}

}  // namespace
}  // namespace shoal::client
