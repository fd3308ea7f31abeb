#include "client/push/origin/tls_choice.hpp"

#include <gtest/gtest.h>

namespace shoal::client::push {
namespace {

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
