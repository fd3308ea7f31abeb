#include "client/push/tls_choice.hpp"

#include <gtest/gtest.h>

namespace shoal::client::push {
namespace {

TEST(TlsChoice, KnowsPublicAddresses) {
    for (const char* address : {"11.0.0.1", "172.32.0.1", "100.128.0.1", "2600::1"})
        EXPECT_TRUE(is_public(*IpAddress::parse(address))) << address;
    for (const char* address :
         {"10.0.0.1", "172.31.0.1", "100.64.0.1", "127.0.0.1", "::1", "fd00::1", "fe80::1"})
        EXPECT_FALSE(is_public(*IpAddress::parse(address))) << address;
}

TEST(TlsChoice, TheSecondRoundWaitsForAllOtherHosts) {
    NetworkSettings settings;
    settings.automatic_tls = true;
    TlsChoice choice(settings, false);
    std::vector<HostStatus> hosts(3);
    EXPECT_FALSE(choice.add(0, true, true));
    EXPECT_FALSE(choice.add(1, false, false));
    EXPECT_TRUE(choice.uses_tls());
    EXPECT_TRUE(choice.waits(1));
    hosts[0].state = HostState::kDone;
    EXPECT_FALSE(choice.start_second_round(hosts));
    EXPECT_FALSE(choice.add(2, true, false));
    EXPECT_FALSE(choice.waits(2));
    hosts[2].state = HostState::kFailed;
    EXPECT_TRUE(choice.start_second_round(hosts));
    EXPECT_FALSE(choice.uses_tls());
    EXPECT_FALSE(choice.waits(1));
    EXPECT_FALSE(choice.start_second_round(hosts));
}

}  // namespace
}  // namespace shoal::client::push
