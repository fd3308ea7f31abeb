#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "client/session/fanout/fan_out.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

TEST(LeecherPeer, KeepsANeighbourWhoseLastPieceIsTheOneThatIsMissingHere) {
    constexpr char kInterested = 2;
    constexpr int kPieces = 4;
    const LoopbackContent content(kPieces);
    const auto folder = content.folder_for(1, false);
    std::filesystem::copy_file(content.folder_for(0, true) / "content", folder / "content");
    std::filesystem::resize_file(folder / "content", (kPieces - 1) * LoopbackContent::kPieceSize);
    LoopbackHost host(1);
    FanOut fan_out;
    fan_out.attach(host.session);
    host.add_torrent(content.info(), folder, false);
    ASSERT_TRUE(eventually([&] { return host.torrent.status().num_pieces == kPieces - 1; }));
    WirePeer peer(host.endpoint(), content.info().info_hashes().v1, "neighbour");
    peer.read_handshake();
    for (policy::PieceIndex piece = 0; piece < kPieces; ++piece) peer.have(piece);
    // Where the host hangs up, reading throws.
    std::string message;
    while (message != std::string(1, kInterested)) ASSERT_NO_THROW(message = peer.read_message());
}

}  // namespace
}  // namespace shoal::client
