#include "client/session/interop/utp_refusal.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <chrono>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "client/session/internals/udp_sockets.hpp"
#include "client/session/wire/endpoint.hpp"
#include "common/net/ip_address.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/udp_socket.hpp"

namespace shoal::client {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

/// uTP's first packet: connection 7, sequence number 0x0102.
std::string syn(char extension) {
    std::string packet(20, '\0');
    packet[0] = 0x41;
    packet[1] = extension;
    packet[3] = 7;
    packet[13] = 4;  // 256 KiB of window
    packet[16] = 1;
    packet[17] = 2;
    if (extension == 2) packet += std::string{0, 8, 0, 0, 0, 0, 0, 0, 0, 0};
    return packet;
}

const std::string kData = std::string(1, 0x01) + std::string(30, 'x');
const std::string kDht = "d1:ad2:id20:abcdefghij0123456789e1:q4:ping1:t2:aa1:y1:qe";

TEST(UtpSyn, IsReadFromTheFirstPacketAlone) {
    const auto modern = UtpSyn::parse(syn(0));
    ASSERT_TRUE(modern);
    EXPECT_EQ(modern->connection, 7);
    EXPECT_EQ(modern->sequence, 0x0102);
    EXPECT_FALSE(modern->old_libutp);
    EXPECT_TRUE(UtpSyn::parse(syn(2)).value().old_libutp);
    EXPECT_FALSE(UtpSyn::parse(syn(0).substr(0, 19)));
    for (const std::string& other : {std::string(), kData, kDht, std::string(20, 0x31)})
        EXPECT_FALSE(UtpSyn::parse(other)) << other;
}

TEST(UtpSyn, IsRefusedByAResetOfItsConnectionThatIsNoLonger) {
    const std::string reset = utp_reset({.connection = 0xfe01, .sequence = 0x0203, .old_libutp = false},
                                        std::chrono::microseconds(0x1'0a0b'0c0d));
    const std::string expected{0x31, 0, '\xfe', 1, 0x0a, 0x0b, 0x0c, 0x0d, 0, 0,
                               0,    0, 0,      0, 0,    0,    0,    0,    2, 3};
    EXPECT_EQ(reset, expected);
    EXPECT_LE(reset.size(), syn(0).size());
}

TEST(UtpRefusal, DivertsFirstPacketsAndNothingElse) {
    for (const IpAddress& address : {IpAddress::v4({127, 0, 0, 1}), *IpAddress::parse("::1")}) {
        const UdpSocket ours({address, 0});
        const UdpSocket theirs({address, 0});
        std::error_code error;
        const FileDescriptor beside = divert_first_packets(ours.fd(), error);
        ASSERT_FALSE(error) << error.message();
        EXPECT_EQ(local_endpoint(beside.get()), ours.endpoint());
        for (const std::string& packet : {syn(0), kData, syn(2), std::string(), kDht})
            theirs.send(ours.endpoint(), packet);
        EXPECT_EQ(ours.receive(), kData);
        EXPECT_EQ(ours.receive(), "");
        EXPECT_EQ(ours.receive(), kDht);
        EXPECT_EQ(UdpSocket::receive_from(beside.get()), syn(0));
        EXPECT_EQ(UdpSocket::receive_from(beside.get()), syn(2));
    }
}

TEST(UtpRefusal, SaysWhyItCantDivert) {
    std::error_code error;
    EXPECT_LT(divert_first_packets(-1, error).get(), 0);
    EXPECT_EQ(error, std::errc::bad_file_descriptor);
}

lt::session_params refusing(int number) {
    lt::session_params params = LoopbackHost::params(number);
    params.settings.set_bool(lt::settings_pack::enable_incoming_utp, true);
    params.settings.set_bool(lt::settings_pack::seeding_outgoing_connections, false);
    params.settings.set_bool(lt::settings_pack::close_redundant_connections, false);
    params.settings.set_int(lt::settings_pack::out_enc_policy, lt::settings_pack::pe_disabled);
    params.extensions.push_back(std::make_shared<UtpRefusal>(false, 100, nullptr));
    return params;
}

TEST(UtpRefusal, ResetsWhoeverDialsItsSession) {
    const LoopbackHost host(1, refusing(1));
    const Endpoint to = from_libtorrent(host.endpoint().address(), host.endpoint().port());
    for (const char extension : {'\0', '\2'}) {
        const UdpSocket client;
        client.send(to, syn(extension));
        const std::string answer = client.receive().value_or("");
        ASSERT_EQ(answer.size(), 20U);
        EXPECT_EQ(answer[0], 0x31);
        EXPECT_EQ(answer.substr(2, 2), syn(extension).substr(2, 2));
        EXPECT_EQ(answer.substr(18, 2), syn(extension).substr(16, 2));
    }
}

TEST(UtpRefusal, SendsLibtorrentToTcp) {
    const LoopbackContent content;
    LoopbackHost seed(1, refusing(1));
    seed.add_torrent(content.info(), content.folder_for(1, true), true);
    lt::session_params both = LoopbackHost::params(2);
    both.settings.set_bool(lt::settings_pack::enable_outgoing_utp, true);
    // Two seeds would part before the test has looked.
    both.settings.set_bool(lt::settings_pack::close_redundant_connections, false);
    LoopbackHost leecher(2, std::move(both));
    leecher.add_torrent(content.info(), content.folder_for(2, false), false);
    leecher.dial(seed);
    std::vector<lt::peer_info> peers;
    ASSERT_TRUE(eventually([&] {
        leecher.torrent.get_peer_info(peers);
        return peers.size() == 1 && peers.front().num_pieces == LoopbackContent::kPieces;
    }));
    EXPECT_FALSE(peers.front().flags & lt::peer_info::utp_socket);
}

TEST(UtpRefusal, DialsOnlyAddressesThatMayLearnTheInfoHashes) {
    const IpAddress admitted = IpAddress::v4({127, 0, 0, 3});
    lt::session_params params = refusing(1);
    params.extensions.back() = std::make_shared<UtpRefusal>(
        false, 100, nullptr, [admitted](const IpAddress& address) { return address == admitted; });
    const LoopbackContent content;
    LoopbackHost host(1, std::move(params));
    host.add_torrent(content.info(), content.folder_for(1, true), true);
    asio::io_context context;
    tcp::acceptor listening(context, {tcp::v4(), 0});
    // Callers are dialled in order, so the outsider would be the first.
    for (const IpAddress& caller : {IpAddress::v4({127, 0, 0, 2}), admitted}) {
        const UdpSocket socket({caller, listening.local_endpoint().port()});
        socket.send(from_libtorrent(host.endpoint().address(), host.endpoint().port()), syn(2));
        ASSERT_TRUE(socket.receive());
    }
    EXPECT_EQ(listening.accept().local_endpoint().address().to_string(), "127.0.0.3");
}

TEST(UtpRefusal, DialsAnOldLibutpAtThePortThatItDialledFromForEachTorrent) {
    const LoopbackContent content;
    LoopbackHost host(1, refusing(1));
    host.add_torrent(content.info(), content.folder_for(1, true), true);
    asio::io_context context;
    tcp::acceptor listening(context, {asio::ip::make_address_v4("127.0.0.1"), 0});
    const UdpSocket transmission({IpAddress::v4({127, 0, 0, 1}), listening.local_endpoint().port()});
    transmission.send(from_libtorrent(host.endpoint().address(), host.endpoint().port()), syn(2));
    tcp::socket dialled = listening.accept();
    std::string handshake(48, '\0');
    asio::read(dialled, asio::buffer(handshake));
    EXPECT_EQ(handshake.substr(28), content.info().info_hashes().v1.to_string());
    // Its torrents that are finished, as this one is, are not to dial for much longer.
    EXPECT_TRUE(eventually([&] {
        return !host.session.get_settings().get_bool(lt::settings_pack::seeding_outgoing_connections);
    }));
}

}  // namespace
}  // namespace shoal::client
