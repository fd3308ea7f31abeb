#include "client/push/peers/introductions.hpp"

#include <gmock/gmock.h>

#include <algorithm>

namespace shoal::client::push {
namespace {

using std::chrono::seconds;
using testing::Contains;
using testing::IsEmpty;

/// The port is the host's number.
Endpoint peer_at(std::uint8_t network, std::size_t host) {
    return {IpAddress::v4({10, network, 0, 1}), static_cast<std::uint16_t>(host)};
}

class IntroductionsTest : public testing::Test {
  protected:
    static constexpr std::size_t kOrigin = 9999;

    std::vector<Endpoint> join(std::size_t host, bool complete = false) {
        return introductions.join(host, {peer_at(0, host), peer_at(1, host)}, {peer_at(0, kOrigin)}, complete,
                                  start);
    }
    Introductions::Help help(std::size_t host, int peers, seconds progressed, seconds now) {
        return introductions.help(host, {Progress::Step::kDownloading, 0, 0, peers, 0, {}},
                                  start + progressed, start + now);
    }

    Introductions introductions{1};
    Clock::time_point start;
};

TEST_F(IntroductionsTest, AThousandHostsFormABalancedGraphWithShortPaths) {
    constexpr std::size_t kHosts = 1000;
    std::vector<std::set<std::size_t>> neighbours(kHosts);
    for (std::size_t host = 0; host < kHosts; ++host) {
        for (const Endpoint& peer : join(host)) {
            ASSERT_LT(peer.port, host) << "it must be ready already";
            ASSERT_TRUE(neighbours[host].insert(peer.port).second);
            neighbours[peer.port].insert(host);
        }
    }
    for (const auto& own : neighbours) {
        EXPECT_GE(own.size(), PeerGraph::kFirstPeers);
        EXPECT_LE(own.size(), PeerGraph::kMaxNeighbours);
    }
    std::set<std::size_t> reached;
    for (const Endpoint& peer : introductions.next_for_origin()) reached.insert(peer.port);
    EXPECT_EQ(reached.size(), Introductions::kOriginNeighbours);
    for (int hop = 0; hop < 4; ++hop)
        for (const std::size_t host : std::vector(reached.begin(), reached.end()))
            reached.insert(neighbours[host].begin(), neighbours[host].end());
    EXPECT_EQ(reached.size(), kHosts);
}

TEST_F(IntroductionsTest, TheOriginReplacesNeighboursThatFinishOrLeave) {
    EXPECT_THAT(join(100, true), IsEmpty());
    for (std::size_t host = 0; host < Introductions::kOriginNeighbours + 5; ++host) join(host);
    const std::vector<Endpoint> first = introductions.next_for_origin();
    EXPECT_THAT(first, testing::Not(Contains(peer_at(0, 100))));
    EXPECT_THAT(introductions.next_for_origin(), IsEmpty());
    introductions.finished(first[0].port);
    introductions.left(first[1].port);
    EXPECT_EQ(introductions.next_for_origin().size(), 2u);
}

TEST_F(IntroductionsTest, AHostThatLeftIsNotHandedOut) {
    join(0);
    join(1);
    introductions.left(0);
    EXPECT_THAT(join(2), testing::ElementsAre(peer_at(0, 1)));
}

TEST_F(IntroductionsTest, AHostWithoutPeersTriesTheOtherDirectionAndOtherAddresses) {
    join(0);
    join(1);
    introductions.next_for_origin();
    const Introductions::Help first = help(1, 0, seconds(0), seconds(1));
    EXPECT_THAT(first.for_host, Contains(peer_at(0, kOrigin)));
    EXPECT_THAT(first.for_origin, Contains(peer_at(1, 1)));
    EXPECT_THAT(help(1, 0, seconds(0), seconds(2)).for_host, IsEmpty()) << "too soon";
    EXPECT_THAT(help(1, 0, seconds(0), seconds(3)).for_host, Contains(peer_at(1, 0)));
}

TEST_F(IntroductionsTest, OnlyAStalledHostGetsMorePeers) {
    for (std::size_t host = 0; host < 30; ++host) join(host);
    EXPECT_THAT(help(29, 16, seconds(5), seconds(5)).for_host, IsEmpty());
    EXPECT_GT(help(29, 16, seconds(5), seconds(7)).for_host.size(), 1u);
}

}  // namespace
}  // namespace shoal::client::push
