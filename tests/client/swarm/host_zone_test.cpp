#include "client/swarm/host_zone.hpp"

#include <gtest/gtest.h>

#include "common/net/zone_tag.hpp"

namespace shoal::client {
namespace {

Card zone_card(const char* address, unsigned bits, std::int64_t mbit, bool selected = true) {
    return {{"eth", *IpAddress::parse(address), bits}, mbit, selected};
}

std::string subnet_name(const std::vector<Card>& cards, const std::vector<KernelRoute>& routes) {
    return subnet_zone(cards, routes).name;
}

TEST(HostZone, IsTheSwitchesOfSlurmsTopology) {
    EXPECT_EQ(slurm_zone("spine.leaf7.gpu1", "switch.switch.node"), "spine.leaf7");
    EXPECT_EQ(slurm_zone("leaf7.gpu1.example.org", "switch.node"), "leaf7");
    EXPECT_EQ(slurm_zone("gpu1.example.org", "node"), "");
    EXPECT_EQ(slurm_zone("", ""), "");
    EXPECT_EQ(slurm_zone("ring2:5.gpu1", "ring:position.node"), "ring2");
    EXPECT_EQ(slurm_zone("pod:1:0:3.gpu1", "torus:x:y:z.node"), "pod");
    EXPECT_EQ(slurm_zone(std::string(100, 's') + ".leaf7.gpu1", "switch.switch.node").size(), kMaxZoneLength);
}

TEST(HostZone, IsTheSubnetOfTheFastestCardThatPeersMayUse) {
    const Card management = zone_card("10.1.0.7", 16, 1000);
    EXPECT_EQ(subnet_name({management, zone_card("fd00::7", 64, 1000)}, {}), "10.1.0.0/16");
    EXPECT_EQ(subnet_name({management, zone_card("10.99.3.7", 24, 100'000)}, {}), "10.99.3.0/24");
    EXPECT_EQ(subnet_name({management, zone_card("10.99.3.7", 24, 100'000, false)}, {}), "10.1.0.0/16");
    EXPECT_EQ(subnet_name({zone_card("10.1.0.7", 16, 1000, false)}, {}), "");
    EXPECT_EQ(subnet_name({}, {}), "");
}

KernelRoute zone_route(const char* interface, const std::string& address, unsigned bits) {
    return {interface, *IpNetwork::parse(address + "/" + std::to_string(bits)), bits};
}

TEST(HostZone, OfAnAddressWithoutASubnetIsItsNarrowestRoute) {
    const Card cloud = zone_card("10.128.0.7", 32, 0);
    const KernelRoute gateway = zone_route("eth", "0.0.0.0", 0);
    EXPECT_EQ(subnet_name({cloud}, {gateway, zone_route("eth", "10.128.0.0", 20),
                                    zone_route("eth", "10.128.0.1", 32)}),
              "10.128.0.0/20");
    EXPECT_EQ(subnet_name({cloud}, {gateway, zone_route("wg0", "10.128.0.0", 20)}), "0.0.0.0/0");
}

TEST(HostZone, IgnoresAnUnroutedFabricAnOverlayAndALinkThatIsDown) {
    const Card lan{{"eth", *IpAddress::parse("10.1.0.7"), 24}, 0, true, true};
    const Card fabric{{"rdma0", *IpAddress::parse("10.0.7.0"), 31}, 400'000, true, true};
    const Card overlay{{"vxlan0", *IpAddress::parse("10.0.8.1"), 24}, 25'000};
    const Card unplugged{{"eth1", *IpAddress::parse("10.0.9.1"), 24, false}, 0, true, true};
    EXPECT_EQ(subnet_name({fabric, overlay, unplugged, lan}, {zone_route("rdma0", "10.0.7.0", 31)}),
              "10.1.0.0/24");
}

TEST(HostZone, TellsFabricsWithTheSameSubnetApartByTheDefaultRoute) {
    const Card fabric{{"rdma0", *IpAddress::parse("192.168.0.7"), 24}, 400'000, true, true};
    const auto at = [&](const char* address, const char* gateway_card = "eth") {
        return subnet_zone({fabric, zone_card(address, 24, 1000)}, {zone_route(gateway_card, "0.0.0.0", 0)});
    };
    EXPECT_EQ(at("10.1.0.7").name, at("10.2.0.7").name);
    EXPECT_EQ(at("10.1.0.7").routed_name, at("10.1.0.8").routed_name);
    EXPECT_NE(at("10.1.0.7").routed_name, at("10.2.0.7").routed_name);
    EXPECT_EQ(at("10.1.0.7").routed_addresses, std::vector{*IpAddress::parse("10.1.0.7")});
    EXPECT_TRUE(at("10.1.0.7", "rdma0").routed_addresses.empty());
}

TEST(KernelRoutes, AreReadFromBothTables) {
    const auto routes = parse_routes(
        "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n"
        "ens4\t0000800A\t0100800A\t0003\t0\t0\t100\t00F0FFFF\t0\t0\t0\n",
        "fd000001000000000000000000000000 40 0 00 0 00000100 00000001 00000000 00000001   eth0\n");
    ASSERT_EQ(routes.size(), 2U);
    EXPECT_EQ(routes[0].interface + " " + routes[0].destination.to_string(), "ens4 10.128.0.0/20");
    EXPECT_EQ(routes[1].interface + " " + routes[1].destination.to_string(), "eth0 fd00:1::/64");
}

TEST(HostZone, InTheInternetProfileIsOnlyAGivenName) {
    SessionProfile profile;
    profile.network = Network::kInternet;
    EXPECT_EQ(find_zone(profile).name, "");
    profile.zone = "home";
    EXPECT_EQ(find_zone(profile).name, "home");
}

TEST(ZoneTag, IsFoundOnlyInTheIdsOfShoal) {
    const std::string tag = zone_tag::of_zone("hall-1", true);
    EXPECT_EQ(zone_tag::of_peer_id("-SH0500-" + tag + "1234567"), tag);
    EXPECT_NE(zone_tag::of_zone("hall-2", true), tag);
    EXPECT_EQ(zone_tag::of_peer_id("-TR4000-" + tag + "1234567"), "");
    EXPECT_EQ(zone_tag::of_peer_id("-SH0400-abcdefghijkl"), "");
}

}  // namespace
}  // namespace shoal::client
