#include "client/session/interop/utp_window.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "client/session/wire/endpoint.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/udp_socket.hpp"

namespace shoal::client {
namespace {

constexpr int kBuffer = 200'000;
constexpr std::uint32_t kLibtorrents = 1 << 20;

enum : unsigned char { kStData = 0x01, kStState = 0x21, kStSyn = 0x41 };

std::uint32_t big_endian(std::string_view bytes) {
    std::uint32_t value = 0;
    for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
}

/// A packet of connection 7 (BEP 29), with a window of 1 MiB.
std::string utp_packet(unsigned char type, char connection, char sequence, std::uint32_t acknowledged,
                       const std::string& content = {}) {
    std::string header(20, '\0');
    header[0] = static_cast<char>(type);
    header[3] = connection;
    header[13] = 0x10;
    header[17] = sequence;
    header[18] = static_cast<char>(acknowledged >> 8 & 0xff);
    header[19] = static_cast<char>(acknowledged & 0xff);
    return header + content;
}

/// The window that a seed whose sockets have that buffer offers whoever dials it over uTP with that peer id,
/// from the handshake on.
std::uint32_t window_offered_to(const std::string& client, int buffer = kBuffer) {
    lt::session_params params = LoopbackHost::params(1);
    params.settings.set_bool(lt::settings_pack::enable_incoming_utp, true);
    const LoopbackContent content;
    LoopbackHost host(1, std::move(params));
    host.session.add_extension([buffer](const lt::torrent_handle&, lt::client_data_t) {
        return std::make_shared<UtpWindow>(std::make_shared<const int>(buffer));
    });
    host.add_torrent(content.info(), content.folder_for(1, true), true);

    const Endpoint to = from_libtorrent(host.endpoint().address(), host.endpoint().port());
    const UdpSocket peer;
    peer.send(to, utp_packet(kStSyn, 7, 1, 0));
    const std::string accepted = peer.receive().value_or("");
    if (accepted.size() < 20 || static_cast<unsigned char>(accepted[0]) != kStState) return 0;
    EXPECT_EQ(big_endian(accepted.substr(12, 4)), kLibtorrents);
    const std::string handshake =
        "\x13"
        "BitTorrent protocol" +
        std::string(8, '\0') + content.info().info_hashes().v1.to_string() + client + std::string(12, '.');
    // It names the number of its next packet.
    const std::uint32_t acknowledged = big_endian(accepted.substr(16, 2)) - 1;
    peer.send(to, utp_packet(kStData, 8, 2, acknowledged, handshake));
    while (const auto answer = peer.receive()) {
        if (answer->size() > 20 && static_cast<unsigned char>((*answer)[0]) == kStData)
            return big_endian(answer->substr(12, 4));
    }
    return 0;
}

TEST(UtpWindow, FitsTheBufferForTransmission) {
    EXPECT_EQ(window_offered_to("-TR3000-"), UtpWindow::fitting(kBuffer));
}

TEST(UtpWindow, IsLibtorrentsForOthers) {
    EXPECT_EQ(window_offered_to("-qB4520-"), kLibtorrents);
}

TEST(UtpWindow, IsLibtorrentsWhereTheBufferIsLargeOrNotKnown) {
    EXPECT_EQ(window_offered_to("-TR3000-", 4 << 20), kLibtorrents);
    EXPECT_EQ(window_offered_to("-TR3000-", 0), kLibtorrents);
}

}  // namespace
}  // namespace shoal::client
