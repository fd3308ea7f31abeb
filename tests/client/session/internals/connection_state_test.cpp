// Each test compares an internal member with what libtorrent shows in public, so it fails with a library
// whose members differ.

#include "client/session/internals/connection_state.hpp"

#include <gtest/gtest.h>

#include <libtorrent/extensions.hpp>

#include "client/session/internals/send_hold.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/network_thread.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

struct LastConnection : lt::torrent_plugin {
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& added) override {
        connection = added;
        return nullptr;
    }
    std::optional<lt::peer_connection_handle> connection;
};

/// A leecher, and a peer that has three of its pieces and has not unchoked it yet.
class ConnectionState : public testing::Test {
  protected:
    void SetUp() override {
        host_.session.add_extension([this](const lt::torrent_handle&, lt::client_data_t) { return last_; });
        host_.add_torrent(content_.info(), content_.folder_for(1, false), false);
        ASSERT_TRUE(
            eventually([&] { return host_.torrent.status().state == lt::torrent_status::downloading; }));
        peer_.emplace(host_.endpoint(), content_.info().info_hashes().v1, "-XX1000-");
        peer_->read_handshake();
        for (const policy::PieceIndex piece : {1U, 2U, 3U}) peer_->have(piece);
        ASSERT_TRUE(eventually([&] { return !host_.peers(3).empty(); }));
    }

    template <class Work>
    auto with_connection(Work work) {
        return on_network_thread(host_.session, [&] { return work(*last_->connection); });
    }

    [[nodiscard]] lt::peer_info info() const {
        std::vector<lt::peer_info> peers;
        host_.torrent.get_peer_info(peers);
        return peers.at(0);
    }

    const LoopbackContent content_;
    std::shared_ptr<LastConnection> last_ = std::make_shared<LastConnection>();
    LoopbackHost host_{1};
    std::optional<WirePeer> peer_;
};

TEST_F(ConnectionState, ShowsTheSocketAndThePieces) {
    with_connection([&](const auto& connection) {
        ASSERT_NE(internals::tcp_socket(connection), nullptr);
        EXPECT_EQ(internals::tcp_socket(connection)->remote_endpoint(), info().ip);
        EXPECT_EQ(internals::piece_count(connection), 3);
    });
}

TEST_F(ConnectionState, SetsTheRequestDepthUpToItsMaximum) {
    with_connection([&](const auto& connection) {
        internals::set_request_depth(connection, 37);
        EXPECT_EQ(info().target_dl_queue_length, 37);
        EXPECT_EQ(internals::request_depth(connection), 37);
        internals::limit_request_depth(connection, 21);
        EXPECT_EQ(info().target_dl_queue_length, 21);
        internals::set_request_depth(connection, 50);
        EXPECT_EQ(info().target_dl_queue_length, 21);
    });
}

TEST_F(ConnectionState, ReservesAdjacentBlocksBeyondTheRequestDepth) {
    for (policy::PieceIndex piece = 0; piece < LoopbackContent::kPieces; ++piece) peer_->have(piece);
    ASSERT_TRUE(eventually([&] { return !host_.peers(LoopbackContent::kPieces).empty(); }));
    with_connection([](const auto& connection) { internals::reserve_adjacent_blocks(connection, 40); });
    peer_->unchoke();
    ASSERT_TRUE(eventually([&] { return info().download_queue_length > 0; }));
    EXPECT_GT(info().download_queue_length, 2 * info().target_dl_queue_length);
}

TEST_F(ConnectionState, HoldsMessagesUntilTheyAreReleased) {
    std::optional<SendHold> hold;
    ASSERT_TRUE(eventually([&] {
        return with_connection([&](const auto& connection) { return hold.emplace(connection).hold(); });
    }));
    with_connection([](const auto& connection) { send(connection, wire::have(77)); });
    with_connection([&](const auto& connection) {
        EXPECT_GE(internals::unsent_bytes(connection), 9);
        EXPECT_EQ(internals::unsent_bytes(connection), info().used_send_buffer);
        EXPECT_TRUE(info().write_state & lt::peer_info::bw_limit);
        hold->release();
    });
    while (peer_->read_message() != wire::have(77).substr(4)) {
    }
}

}  // namespace
}  // namespace shoal::client
