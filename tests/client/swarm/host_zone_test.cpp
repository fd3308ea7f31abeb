#include "client/swarm/host_zone.hpp"

#include <gtest/gtest.h>

#include "common/net/zone_tag.hpp"

namespace shoal::client {
namespace {

Card zone_card(const char* address, unsigned bits, std::int64_t mbit, bool selected = true) {
    return {{"eth", *IpAddress::parse(address), bits}, mbit, selected};
}

TEST(HostZone, IsTheSwitchesOfSlurmsTopology) {
    EXPECT_EQ(slurm_zone("spine.leaf7.gpu1", "switch.switch.node"), "spine.leaf7");
    EXPECT_EQ(slurm_zone("leaf7.gpu1.example.org", "switch.node"), "leaf7");
    EXPECT_EQ(slurm_zone("gpu1.example.org", "node"), "");
    EXPECT_EQ(slurm_zone("", ""), "");
    EXPECT_EQ(slurm_zone(std::string(100, 's') + ".leaf7.gpu1", "switch.switch.node").size(), kMaxZoneLength);
}

TEST(HostZone, IsTheSubnetOfTheFastestCardThatPeersMayUse) {
    const Card management = zone_card("10.1.0.7", 16, 1000);
    EXPECT_EQ(subnet_zone({management, zone_card("fd00::7", 64, 1000)}), "10.1.0.0/16");
    EXPECT_EQ(subnet_zone({management, zone_card("10.99.3.7", 24, 100'000)}), "10.99.3.0/24");
    EXPECT_EQ(subnet_zone({management, zone_card("10.99.3.7", 24, 100'000, false)}), "10.1.0.0/16");
    EXPECT_EQ(subnet_zone({zone_card("10.1.0.7", 16, 1000, false)}), "");
    EXPECT_EQ(subnet_zone({}), "");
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
