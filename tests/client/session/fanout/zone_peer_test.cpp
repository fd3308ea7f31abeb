#include <gmock/gmock.h>

#include <memory>
#include <set>
#include <string>

#include "client/session/fanout/fan_out.hpp"
#include "client/session/fanout/own_zone.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

/// A seed in another zone, which records what the host asks of it.
struct RemoteSeed : WirePeer {
    using WirePeer::WirePeer;

    void read_until(const auto& condition) {
        constexpr char kNotInterested = 3;
        constexpr char kRequest = 6;
        while (!condition()) {
            const std::string message = read_message();
            lost_interest = message == std::string(1, kNotInterested);
            if (message.starts_with(kRequest)) requested.insert(static_cast<unsigned char>(message.at(4)));
            if (!message.starts_with("\x14\x08")) continue;
            const policy::ZoneMessage asked = wire::parse_zone(message.substr(2)).value();
            if (asked.kind == policy::ZoneMessage::Kind::kShowNone) is_to_withdraw = true;
            if (asked.kind == policy::ZoneMessage::Kind::kShowPiece) to_show.insert(asked.piece);
        }
    }

    bool is_to_withdraw = false;
    bool lost_interest = false;
    std::set<policy::PieceIndex> requested;
    std::set<policy::PieceIndex> to_show;
};

TEST(ZonePeer, AHostThatIsNoLongerAloneRequestsFewPiecesAndKeepsThemAvailable) {
    const LoopbackContent content;
    const lt::sha1_hash torrent = content.info().info_hashes().v1;
    LoopbackHost host(1);
    FanOutOptions options;
    options.short_trips = true;
    options.zone = std::make_shared<OwnZone>(ZoneName{"here", true});
    FanOut fan_out(options);
    fan_out.attach(host.session);
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    ASSERT_TRUE(eventually([&] { return host.torrent.status().state == lt::torrent_status::downloading; }));

    RemoteSeed remote(host.endpoint(), torrent, "remote", nullptr, WirePeer::Kind::kShoal, "there");
    remote.read_handshake();
    remote.extended_handshake("d1:md11:shoal_slotsi9eee");
    for (policy::PieceIndex piece = 0; piece < LoopbackContent::kPieces; ++piece) remote.have(piece);
    ASSERT_TRUE(eventually([&] { return host.peers(LoopbackContent::kPieces).size() == 1; }));

    const WirePeer local(host.endpoint(), torrent, "local", nullptr, WirePeer::Kind::kShoal, "here");
    remote.read_until([&] { return remote.is_to_withdraw; });
    // This message was on its way, and libtorrent still knows all pieces of the seed.
    remote.unchoke();
    remote.read_until([&] { return !remote.requested.empty(); });
    remote.have_none();
    remote.read_until([&] { return remote.lost_interest; });

    EXPECT_LT(remote.requested.size(), LoopbackContent::kPieces / 4);
    EXPECT_THAT(remote.requested, testing::IsSubsetOf(remote.to_show));
}

}  // namespace
}  // namespace shoal::client
