#include <gtest/gtest.h>

#include <algorithm>

#include "client/push/peers/introductions.hpp"
#include "client/push/peers/zone_names.hpp"

namespace shoal::client::push {
namespace {

TEST(ZoneNames, PutTheOriginIntoTheFirstZoneThatHasItsSubnet) {
    ZoneNames names("10.1.0.0/24");
    EXPECT_EQ(names.for_host("b", "10.2.0.0/24"), "b");
    EXPECT_EQ(names.for_host("a", "10.1.0.0/24"), "10.1.0.0/24");
    EXPECT_EQ(names.for_host("a", "10.3.0.0/24"), "10.1.0.0/24");
    EXPECT_EQ(names.for_host("c", "10.1.0.0/24"), "c");
    EXPECT_EQ(names.for_host("b", "10.1.0.0/24"), "b");
    EXPECT_EQ(names.for_host("", "10.4.0.0/24"), "");
}

TEST(PeerGraphWithZones, LinksMostlyWithinAZoneAndAlwaysBeyondIt) {
    constexpr std::size_t kZones = 10;
    PeerGraph graph(1);
    for (std::size_t host = 0; host < 400; ++host) {
        graph.set_zone(host, static_cast<std::uint32_t>(host % kZones));
        const std::vector<std::size_t> peers = graph.link(host, PeerGraph::kFirstPeers);
        const auto local =
            std::ranges::count_if(peers, [host](std::size_t peer) { return peer % kZones == host % kZones; });
        if (host < 200) continue;
        EXPECT_GE(local, 4);
        EXPECT_GE(std::ssize(peers) - local, 4);
    }
}

TEST(IntroductionsWithZones, TheOriginReachesItsOwnZoneEvenIfThatIsReadyLast) {
    Introductions introductions(1, "own");
    const auto join = [&](std::size_t host, const char* zone) {
        const Endpoint address{IpAddress::v4({10, 0, 0, static_cast<std::uint8_t>(host)}), 6881};
        introductions.join(host, {address}, {}, false, {}, zone);
        return introductions.next_for_origin().size();
    };
    std::size_t dialled = 0;
    for (std::size_t host = 0; host < 60; ++host) dialled += join(host, "other");
    EXPECT_EQ(dialled, Introductions::kOriginNeighbours);
    for (std::size_t host = 60; host < 80; ++host) dialled += join(host, "own");
    EXPECT_EQ(dialled, Introductions::kOriginNeighbours + Introductions::kOriginLocalNeighbours);
}

}  // namespace
}  // namespace shoal::client::push
