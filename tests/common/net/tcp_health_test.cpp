#include "common/net/tcp_health.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

/// As measured behind a link that drops jumbo frames.
TcpHealth behind_small_mtu() {
    return {.since_data = std::chrono::milliseconds(632),
            .timeouts = 4,
            .next_timeout = std::chrono::milliseconds(3264),
            .queued_bytes = 65716};
}

TEST(TcpHealth, LosesLargePacketsIfDataArrivesDuringRetransmissions) {
    EXPECT_TRUE(behind_small_mtu().loses_large_packets());
}

TEST(TcpHealth, ADeadPeerIsNoEvidence) {
    TcpHealth health = behind_small_mtu();
    health.since_data = std::chrono::milliseconds(3060);  // the sum of the four timeouts
    EXPECT_FALSE(health.loses_large_packets());
}

TEST(TcpHealth, ALostSmallSegmentIsNoEvidence) {
    TcpHealth health = behind_small_mtu();
    health.queued_bytes = 100;
    EXPECT_FALSE(health.loses_large_packets());
}

TEST(TcpHealth, ABriefCongestionIsNoEvidence) {
    TcpHealth health = behind_small_mtu();
    health.timeouts = 3;
    EXPECT_FALSE(health.loses_large_packets());
}

}  // namespace
}  // namespace shoal
