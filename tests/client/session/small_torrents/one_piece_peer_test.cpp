#include <gtest/gtest.h>

#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "client/session/fanout/fan_out.hpp"
#include "client/session/small_torrents/one_piece_peer.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

constexpr char kRequest = 6;
constexpr char kReject = 16;

/// The first of these messages that comes.
char next(WirePeer& peer) {
    for (;;) {
        const std::string message = peer.read_message();
        if (!message.empty() && (message[0] == kRequest || message[0] == kReject)) return message[0];
    }
}

TEST(OnePiecePeer, AsksForNothingWithoutASlotEvenWhereThatIsAllowed) {
    const LoopbackContent content(1);
    LoopbackHost host(1);
    FanOut fan_out;
    fan_out.attach(host.session);
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    ASSERT_TRUE(eventually([&] { return host.torrent.status().state == lt::torrent_status::downloading; }));
    WirePeer peer(host.endpoint(), content.info().info_hashes().v1, "peer");
    peer.read_handshake();
    peer.have(0);
    peer.allow_first_piece();
    // The host has nothing to give, and answers in the order in which it is spoken to.
    peer.request(0);
    EXPECT_EQ(next(peer), kReject);
    peer.unchoke();
    EXPECT_EQ(next(peer), kRequest);
}

TEST(OnePiecePeer, IsNoCopyWhereItsSlotEndsBeforeItTookAnything) {
    struct Plugin : lt::torrent_plugin {
        std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& peer) override {
            last = peer;
            return std::make_shared<OnePiecePeer>(peer, swarm);
        }
        std::shared_ptr<OnePieceSwarm> swarm = std::make_shared<OnePieceSwarm>();
        lt::peer_connection_handle last{
            decltype(std::declval<lt::peer_connection_handle>().native_handle())::weak_type()};
    };
    const auto plugin = std::make_shared<Plugin>();
    plugin->swarm->queue = std::make_shared<UploadQueue>();
    const LoopbackContent content(1);
    std::promise<std::pair<std::uint32_t, std::uint32_t>> copies;
    LoopbackHost origin(1);
    origin.session.add_extension([plugin](const lt::torrent_handle&, lt::client_data_t) { return plugin; });
    origin.add_torrent(content.info(), content.folder_for(1, true), true);
    ASSERT_TRUE(eventually([&] { return origin.done(); }));
    WirePeer peer(origin.endpoint(), content.info().info_hashes().v1, "peer");
    peer.read_handshake();
    peer.interested();
    while (!peer.read_message().starts_with('\1')) {  // UNCHOKE
    }
    // On libtorrent's thread.
    origin.torrent.add_extension([&](const lt::torrent_handle&, lt::client_data_t) {
        const std::uint32_t served = *plugin->swarm->copies;
        plugin->last.choke_this_peer();
        copies.set_value({served, *plugin->swarm->copies});
        return std::shared_ptr<lt::torrent_plugin>();
    });
    EXPECT_EQ(copies.get_future().get(), std::pair(1U, 0U));
}

TEST(OnePiecePeer, WaitsForASlotHoweverFastTheLinkIs) {
    const LoopbackContent content(1);
    FanOutOptions options;
    options.slots.everybody = true;
    lt::session_params params = LoopbackHost::params(1);
    params.settings.set_int(lt::settings_pack::unchoke_slots_limit, static_cast<int>(options.slots.fewest));
    LoopbackHost origin(1, std::move(params));
    FanOut fan_out(options);
    fan_out.attach(origin.session);
    origin.add_torrent(content.info(), content.folder_for(1, true), true);
    ASSERT_TRUE(eventually([&] { return origin.done(); }));
    WirePeer peer(origin.endpoint(), content.info().info_hashes().v1, "peer");
    peer.read_handshake();
    peer.interested();
    while (!peer.read_message().starts_with('\1')) {  // UNCHOKE
    }
    // A slot is added for each piece a second, and from four on a large torrent would serve everybody.
    int slots = 0;
    ASSERT_TRUE(eventually([&] {
        for (int block = 0; block < 100; ++block) peer.request(0);
        while (peer.has_more()) peer.read_message();
        slots = origin.session.get_settings().get_int(lt::settings_pack::unchoke_slots_limit);
        return slots < 0 || slots == static_cast<int>(options.slots.most);
    }));
    EXPECT_GT(slots, 0);
}

}  // namespace
}  // namespace shoal::client
