#include "client/swarm/network_threads.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

TEST(NetworkThreads, FillTheLinkAsFarAsThereAreCores) {
    const SessionProfile fleet;
    EXPECT_EQ(choose_network_threads(fleet, 64, 1000), 1);
    EXPECT_EQ(choose_network_threads(fleet, 64, 10'000), 4);
    EXPECT_EQ(choose_network_threads(fleet, 64, std::nullopt), 4);
    EXPECT_EQ(choose_network_threads(fleet, 64, 40'000), 8);
    EXPECT_EQ(choose_network_threads(fleet, 256, 400'000), 8);
    EXPECT_EQ(choose_network_threads(fleet, 16, 40'000), 4);
    EXPECT_EQ(choose_network_threads(fleet, 2, 40'000), 1);
}

TEST(NetworkThreads, AreOneOutsideAFlatFleetUnlessTheUserChooses) {
    SessionProfile profile;
    profile.rack = "a";
    EXPECT_EQ(choose_network_threads(profile, 64, 40'000), 1);
    profile = {};
    profile.network = Network::kWan;
    EXPECT_EQ(choose_network_threads(profile, 64, 40'000), 1);
    profile.network_threads = 3;
    EXPECT_EQ(choose_network_threads(profile, 2, 1000), 3);
}

TEST(NetworkThreads, TakeTheSpeedOfCardsAndBondsOnly) {
    const test::TemporaryFolder interfaces;
    const auto add = [&](const char* name, const char* kind, const char* speed) {
        std::filesystem::create_directories(interfaces / name / kind);
        std::ofstream(interfaces / name / "speed") << speed << '\n';
    };
    add("veth0", "queues", "10000");
    add("virtio0", "device", "-1");
    EXPECT_EQ(link_speed(interfaces.path()), std::nullopt);
    add("eth0", "device", "1000");
    EXPECT_EQ(link_speed(interfaces.path()), 1000);
    add("bond0", "bonding", "2000");
    EXPECT_EQ(link_speed(interfaces.path()), 2000);
    EXPECT_EQ(link_speed(interfaces / "missing"), std::nullopt);
}

}  // namespace
}  // namespace shoal::client
