#include "client/session/interop/transmission_nudge.hpp"

#include <gtest/gtest.h>

#include <libtorrent/extensions.hpp>
#include <memory>
#include <set>
#include <string>

#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

TEST(TransmissionNudge, SendsKeepAlivesToTransmissionThatDialledAndToNobodyElse) {
    const LoopbackContent content;
    LoopbackHost host(1);
    host.session.add_extension(
        [](const lt::torrent_handle&, lt::client_data_t) { return std::make_shared<TransmissionNudge>(); });
    host.add_torrent(content.info(), content.folder_for(1, true), true);
    WirePeer other(host.endpoint(), content.info().info_hashes().v1, "-qB4500-");
    WirePeer transmission(host.endpoint(), content.info().info_hashes().v1, "-TR3000-");
    transmission.read_handshake();
    for (int keep_alives = 0; keep_alives < 3;) {
        if (transmission.read_message().empty()) ++keep_alives;
    }
    other.read_handshake();
    while (other.has_more()) EXPECT_NE(other.read_message(), "");
    EXPECT_TRUE(eventually([&] { return host.peers() == std::set<std::string>{"-TR3000-", "-qB4500-"}; }));
}

TEST(TransmissionNudge, AsksTransmissionForMetadataThatDoesNotExistAndNobodyElse) {
    const LoopbackContent content;
    LoopbackHost host(1);
    host.session.add_extension(
        [](const lt::torrent_handle&, lt::client_data_t) { return std::make_shared<TransmissionNudge>(); });
    host.add_torrent(content.info(), content.folder_for(1, true), true);
    const std::string answers = "d1:md11:ut_metadatai3ee13:metadata_sizei20000ee";  // pieces 0 and 1
    const std::string question = std::string{20, 3} + "d8:msg_typei0e5:piecei2ee";
    WirePeer other(host.endpoint(), content.info().info_hashes().v1, "-qB4500-");
    other.extended_handshake(answers);
    WirePeer transmission(host.endpoint(), content.info().info_hashes().v1, "-TR3000-");
    transmission.extended_handshake(answers);
    transmission.read_handshake();
    // More than at once: it is asked again.
    for (int questions = 0; questions < 8;) {
        if (transmission.read_message() == question) ++questions;
    }
    other.read_handshake();
    while (other.has_more()) EXPECT_NE(other.read_message(), question);
}

}  // namespace
}  // namespace shoal::client
