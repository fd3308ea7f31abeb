#include "client/push/protocol/addresses.hpp"

#include <gmock/gmock.h>

namespace shoal::client::push {
namespace {

IpAddress ip(const char* text) {
    return *IpAddress::parse(text);
}

std::string ranked(const std::vector<InterfaceAddress>& interfaces, const AddressHints& hints) {
    std::string text;
    for (const Endpoint& endpoint : rank_addresses({{ip("0.0.0.0"), 1}, {ip("::"), 1}}, interfaces, hints))
        text += endpoint.address.to_string() + " ";
    return text;
}

TEST(Addresses, PrefersTheSshAddressThenACommonSubnet) {
    const std::vector<InterfaceAddress> interfaces{
        {"lo", ip("127.0.0.1"), 8},   {"docker0", ip("172.17.0.1"), 16, true, true},
        {"eth0", ip("fe80::1"), 64},  {"eth0", ip("fd00::5"), 64},
        {"eth0", ip("10.0.0.5"), 24}, {"ib0", ip("10.1.0.5"), 24}};
    EXPECT_EQ(ranked(interfaces, {}), "10.0.0.5 10.1.0.5 fd00::5 ");
    EXPECT_EQ(ranked(interfaces, {{}, {ip("172.17.0.1"), ip("10.1.0.9")}, {}}), "10.1.0.5 10.0.0.5 fd00::5 ");
    EXPECT_EQ(ranked(interfaces, {{ip("fd00::5")}, {ip("10.1.0.9")}, {}}), "fd00::5 10.1.0.5 10.0.0.5 ");
    EXPECT_EQ(ranked(interfaces, {{ip("127.0.0.1")}, {}, {}}), "10.0.0.5 10.1.0.5 fd00::5 ");
    EXPECT_EQ(ranked(interfaces, {{ip("10.0.0.5")}, {}, {*IpNetwork::parse("10.1.0.0/16")}}), "10.1.0.5 ");
}

TEST(Addresses, UsesABridgeOrLoopbackOnlyIfThereIsNothingElse) {
    EXPECT_EQ(ranked({{"lo", ip("127.0.0.1"), 8}, {"br-lan", ip("10.0.0.5"), 24, true, true}}, {}),
              "10.0.0.5 ");
    EXPECT_EQ(ranked({{"lo", ip("127.0.0.1"), 8}}, {}), "127.0.0.1 ");
}

TEST(Addresses, KnowsPublicOnes) {
    for (const char* address : {"11.0.0.1", "172.32.0.1", "100.128.0.1", "2600::1"})
        EXPECT_TRUE(is_public(*IpAddress::parse(address))) << address;
    for (const char* address :
         {"10.0.0.1", "172.31.0.1", "100.64.0.1", "127.0.0.1", "::1", "fd00::1", "fe80::1"})
        EXPECT_FALSE(is_public(*IpAddress::parse(address))) << address;
}

}  // namespace
}  // namespace shoal::client::push
