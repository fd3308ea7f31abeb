#include "client/swarm/network_cards.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <map>

#include "client/swarm/card_use.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

class NetworkCards : public testing::Test {
  protected:
    /// @param files  of its directory in /sys/class/net
    void add(const std::string& name, const char* address, const std::map<std::string, int>& files) {
        std::filesystem::create_directories(interfaces / name);
        for (const auto& [file, value] : files) std::ofstream(interfaces / name / file) << value << '\n';
        addresses.push_back({name, IpAddress::parse(address).value(), 24});
    }
    [[nodiscard]] std::vector<std::string> described() {
        mark_container_bridges(addresses, interfaces.path());
        std::vector<std::string> all;
        for (const Card& card : network_cards({}, addresses, interfaces.path()))
            all.push_back(describe(CardUse{card.interface, card.subnet().to_string(), card.mbit}));
        return all;
    }

    test::TemporaryFolder interfaces;
    std::vector<InterfaceAddress> addresses;
};

TEST_F(NetworkCards, HaveASpeedOnlyIfItMeansSomething) {
    add("lo", "127.0.0.1", {});
    add("docker0", "172.17.0.1", {{"bridge", 0}, {"speed", 10'000}});
    add("eno1", "10.1.0.1", {{"device", 0}, {"speed", 100}});
    add("ens5", "10.2.0.1", {{"device", 0}, {"speed", -1}});
    add("net1", "10.3.0.1", {{"type", 1}, {"ifindex", 2}, {"iflink", 9}, {"speed", 2500}});
    add("tap0", "10.4.0.1", {{"type", 1}, {"ifindex", 3}, {"iflink", 3}, {"speed", 10'000}});
    add("wg0", "10.5.0.1", {{"type", 65534}, {"ifindex", 4}, {"iflink", 0}, {"speed", 10'000}});
    add("ib0", "10.6.0.1", {{"device", 0}, {"speed", 400'000}});
    addresses.back().has_carrier = false;
    EXPECT_THAT(described(), testing::ElementsAre("eno1 (10.1.0.0/24, 100 Mbit/s)", "ens5 (10.2.0.0/24)",
                                                  "net1 (10.3.0.0/24, 2.5 Gbit/s)", "tap0 (10.4.0.0/24)",
                                                  "wg0 (10.5.0.0/24)", "ib0 (10.6.0.0/24)"));
}

TEST_F(NetworkCards, ABridgeCountsIfACardIsBelowItWhateverItsName) {
    add("eth0", "10.1.0.1", {{"device", 0}, {"speed", 1000}});
    add("br-storage", "10.2.0.1", {{"bridge", 0}});
    add("pods", "10.3.0.1", {{"bridge", 0}});
    add("overlay", "10.4.0.1", {});
    std::ofstream(interfaces / "overlay/uevent") << "DEVTYPE=vxlan\n";
    for (const char* link : {"br-storage/lower_eth0", "overlay/lower_eth0"})
        std::filesystem::create_symlink("../eth0", interfaces / link);
    EXPECT_THAT(described(),
                testing::ElementsAre("eth0 (10.1.0.0/24, 1 Gbit/s)", "br-storage (10.2.0.0/24, 1 Gbit/s)",
                                     "overlay (10.4.0.0/24)"));
}

TEST(CardUseText, NamesTheCardsThatCarriedAPercent) {
    std::vector<CardUse> cards{{"eth1", "10.99.0.0/24", 100'000, 600, 395},
                               {"eth0", "10.1.0.0/24", 1000, 5, 0}};
    EXPECT_EQ(describe(cards), "eth1 (10.99.0.0/24, 100 Gbit/s)");
    cards[1].received = 250;
    EXPECT_EQ(describe(cards),
              "eth1 (10.99.0.0/24, 100 Gbit/s) for 80 % and eth0 (10.1.0.0/24, 1 Gbit/s) for 20 %");
}

}  // namespace
}  // namespace shoal::client
