#include "client/swarm/network_threads.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "common/posix/usable_cores.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

TEST(NetworkThreads, FillTheLinkAsFarAsThereAreCores) {
    const SessionProfile fleet;
    EXPECT_EQ(choose_network_threads(fleet, 64, 1000), 1);
    EXPECT_EQ(choose_network_threads(fleet, 64, 10'000), 4);
    EXPECT_EQ(choose_network_threads(fleet, 8, 10'000), 4);
    EXPECT_EQ(choose_network_threads(fleet, 64, 40'000), 8);
    EXPECT_EQ(choose_network_threads(fleet, 256, 400'000), 8);
    EXPECT_EQ(choose_network_threads(fleet, 12, 40'000), 6);
    EXPECT_EQ(choose_network_threads(fleet, 2, 40'000), 1);

    SessionProfile encrypted;
    encrypted.membership = [] {
        Membership membership;
        membership.tls = true;
        return membership;
    };
    EXPECT_EQ(choose_network_threads(encrypted, 64, 1000), 1);
    EXPECT_EQ(choose_network_threads(encrypted, 8, 10'000), 6);
    EXPECT_EQ(choose_network_threads(encrypted, 32, 40'000), 16);
    EXPECT_EQ(choose_network_threads(encrypted, 2, 40'000), 1);
}

TEST(NetworkThreads, DoNotDependOnTheZoneAndAreOneInTheWanProfileUnlessTheUserChooses) {
    SessionProfile profile;
    profile.zone = "a";
    EXPECT_EQ(choose_network_threads(profile, 64, 40'000), 8);
    profile = {};
    profile.network = Network::kWan;
    EXPECT_EQ(choose_network_threads(profile, 64, 40'000), 1);
    profile.network_threads = 3;
    EXPECT_EQ(choose_network_threads(profile, 2, 1000), 3);
}

class LinkSpeed : public testing::Test {
  protected:
    void add(const std::string& name, const char* kind, int speed, const char* address = nullptr) {
        std::filesystem::create_directories(interfaces / name / kind);
        std::ofstream(interfaces / name / "speed") << speed << '\n';
        if (address != nullptr) addresses.push_back({name, *IpAddress::parse(address)});
    }
    [[nodiscard]] std::int64_t speed() const { return link_speed(profile, addresses, interfaces.path()); }

    test::TemporaryFolder interfaces;
    std::vector<InterfaceAddress> addresses;
    SessionProfile profile;
};

TEST_F(LinkSpeed, IsThatOfCardsAndBondsWithAnAddress) {
    add("veth0", "queues", 25'000, "10.0.0.1");
    EXPECT_EQ(speed(), 10'000);
    add("eth0", "device", 1000, "10.1.0.1");
    add("eth1", "device", 40'000, "fe80::1");
    EXPECT_EQ(speed(), 1000);
    add("bond0", "bonding", 2000, "10.2.0.1");
    EXPECT_EQ(speed(), 2000);
    add("vlan7", "queues", 0, "10.7.0.1");
    std::filesystem::create_directory_symlink("../eth1", interfaces / "vlan7" / "lower_eth1");
    EXPECT_EQ(speed(), 40'000);
    std::ofstream(interfaces / "eth1" / "operstate") << "down\n";
    EXPECT_EQ(speed(), 2000);
}

TEST_F(LinkSpeed, IsThatOfTheCardInUse) {
    add("eno1", "device", 1000, "10.1.0.1");
    add("ib0", "device", -1, "10.2.0.1");
    EXPECT_EQ(speed(), 10'000);
    profile.listen = {*Endpoint::parse("10.1.0.1:6881")};
    EXPECT_EQ(speed(), 1000);
    profile.listen.clear();
    profile.peers_from = {*IpNetwork::parse("10.1.0.0/16")};
    EXPECT_EQ(speed(), 1000);
}

TEST(CpuQuota, IsTheSmallestOnTheWayToTheGroup) {
    const test::TemporaryFolder root;
    const auto write = [&](const char* path, const char* text) {
        std::filesystem::create_directories((root / path).parent_path());
        std::ofstream(root / path) << text << '\n';
    };
    const auto quota = [&] { return cpu_quota(root / "self", root.path()); };
    write("self", "0::/pod/job");
    write("pod/job/cpu.max", "max 100000");
    EXPECT_EQ(quota(), std::nullopt);
    write("pod/cpu.max", "250000 100000");
    write("cpu.max", "800000 100000");
    EXPECT_EQ(quota(), 3);
    write("self", "3:cpuset:/\n2:cpu,cpuacct:/docker/not-mounted");
    write("cpu/cpu.cfs_period_us", "100000");
    write("cpu/cpu.cfs_quota_us", "-1");
    EXPECT_EQ(quota(), std::nullopt);
    write("cpu/cpu.cfs_quota_us", "50000");
    EXPECT_EQ(quota(), 1);
}

}  // namespace
}  // namespace shoal::client
