#include "client/session/transport/socket_tuning.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <libtorrent/extensions.hpp>
#include <memory>
#include <optional>
#include <string>

#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

/// Of this process: connections, by either end, with this port at home that wait with nothing they are given.
int prompt_connections_from(int port) {
    constexpr int kMostDescriptors = 1024;
    int prompt = 0;
    for (int fd = 0; fd < kMostDescriptors; ++fd) {
        sockaddr_in here{};
        sockaddr_in there{};
        socklen_t size = sizeof(here);
        if (getsockname(fd, reinterpret_cast<sockaddr*>(&here), &size) != 0 || here.sin_family != AF_INET ||
            ntohs(here.sin_port) != port)
            continue;
        size = sizeof(there);
        if (getpeername(fd, reinterpret_cast<sockaddr*>(&there), &size) != 0) continue;
        int no_delay = 0;
        size = sizeof(no_delay);
        if (getsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &no_delay, &size) == 0 && no_delay != 0) ++prompt;
    }
    return prompt;
}

/// A seed with the plugin, and a peer that has dialled it.
class NoDelaySeed : public testing::Test {
  protected:
    static constexpr char kUnchoke = 1;
    static constexpr char kPiece = 7;
    static constexpr char kReject = 16;

    void SetUp() override {
        host_.session.add_extension(
            [](const lt::torrent_handle&, lt::client_data_t) { return std::make_shared<SocketTuning>(); });
        host_.add_torrent(content_.info(), content_.folder_for(1, true), true);
        peer_.emplace(host_.endpoint(), content_.info().info_hashes().v1, "-XX1000-");
        peer_->read_handshake();
    }
    /// The next message of that kind.
    std::string next(char kind) {
        std::string message;
        while (!message.starts_with(kind)) message = peer_->read_message();
        return message;
    }

    const LoopbackContent content_;
    LoopbackHost host_{1};
    std::optional<WirePeer> peer_;
};

TEST_F(NoDelaySeed, HoldsNothingBackFromAPeerThatDialled) {
    peer_->read_message();
    EXPECT_EQ(prompt_connections_from(host_.endpoint().port()), 1);
}

TEST_F(NoDelaySeed, SendsWhatItGatheredWhetherARequestIsAnsweredOrRefused) {
    peer_->interested();
    next(kUnchoke);
    peer_->request(0);
    EXPECT_EQ(next(kPiece).size(), 9u + (16 << 10));
    peer_->request(LoopbackContent::kPieces);
    EXPECT_EQ(next(kReject).size(), 13u);
}

}  // namespace
}  // namespace shoal::client
