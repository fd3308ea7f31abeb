#include "client/session/transport/crossed_connections.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

/// A seed and its peer have the same address, so their ports decide which endpoint is lower.
class CrossedConnectionsTest : public testing::Test {
  protected:
    enum class Kept { kNone, kIncoming, kOutgoing };

    static lt::session_params listening_at(int port) {
        lt::session_params params = LoopbackHost::params(1);
        params.settings.set_str(lt::settings_pack::listen_interfaces, "127.0.0.1:" + std::to_string(port));
        // libtorrent tries the following ports if this one is taken.
        params.settings.set_int(lt::settings_pack::max_retry_port_bind, kPortDistance - 1);
        return params;
    }

    /// Lets the seed connect to a peer that wants the content or not. A second connection then names that
    /// peer's port.
    static Kept cross(int port_offset, bool with_content) {
        const LoopbackContent content;
        LoopbackHost seed(1, listening_at(0));
        LoopbackHost peer(2, listening_at(seed.session.listen_port() + port_offset));
        lt::settings_pack settings;
        settings.set_bool(lt::settings_pack::close_redundant_connections, false);
        for (LoopbackHost* const host : {&seed, &peer}) {
            host->address = "127.0.0.1";
            host->session.apply_settings(settings);
        }
        seed.session.add_extension([](const lt::torrent_handle&, lt::client_data_t) {
            return std::make_shared<CrossedConnections>();
        });
        seed.add_torrent(content.info(), content.folder_for(1, true), true);
        peer.add_torrent(content.info(), content.folder_for(2, false), false);
        if (!with_content) peer.torrent.set_flags(lt::torrent_flags::upload_mode);
        EXPECT_TRUE(
            eventually([&] { return peer.torrent.status().state == lt::torrent_status::downloading; }));
        seed.dial(peer);
        EXPECT_TRUE(eventually([&] { return with_content ? peer.done() : seed.peers().size() == 1; }));

        WirePeer second(seed.endpoint(), content.info().info_hashes().v1, "second");
        EXPECT_TRUE(eventually([&] { return seed.peers().contains("second"); }));
        second.extended_handshake("d1:pi" + std::to_string(peer.session.listen_port()) + "ee");
        std::vector<lt::peer_info> left;
        EXPECT_TRUE(eventually([&] {
            seed.torrent.get_peer_info(left);
            return left.size() < 2;
        }));
        if (left.empty()) return Kept::kNone;
        return left.front().client == "second" ? Kept::kIncoming : Kept::kOutgoing;
    }

    static constexpr int kPortDistance = 100;
};

TEST_F(CrossedConnectionsTest, TheLowerHostKeepsTheIncomingConnection) {
    EXPECT_EQ(cross(kPortDistance, false), Kept::kIncoming);
}

TEST_F(CrossedConnectionsTest, TheHigherHostKeepsTheOutgoingConnection) {
    EXPECT_EQ(cross(-kPortDistance, false), Kept::kOutgoing);
}

TEST_F(CrossedConnectionsTest, AConnectionThatHasCarriedContentStays) {
    EXPECT_EQ(cross(kPortDistance, true), Kept::kOutgoing);
}

}  // namespace
}  // namespace shoal::client
