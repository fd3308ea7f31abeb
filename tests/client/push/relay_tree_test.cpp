#include "client/push/relay/relay_tree.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <vector>

namespace shoal::client::push {
namespace {

/// Simulates hosts in steps of 250 ms. A payload takes ten steps at the usual rate.
class RelayTreeTest : public testing::Test {
  protected:
    static constexpr std::uint64_t kRate = 100'000;
    static constexpr std::uint64_t kSize = 10 * kRate;
    struct Simulated {
        std::uint64_t up = kRate;  ///< 0: its port is blocked
        std::uint64_t down = kRate;
        bool frozen = false;
        std::size_t source = 0;
        std::uint64_t bytes = 0;
    };

    void start(std::size_t count) {
        hosts.assign(count, Simulated());
        tree = RelayTree(kSize);
        origin_sent = 0;
        for (std::size_t host = 0; host < count; ++host) tree.join(host, true, now);
    }

    void send_from(std::size_t source, std::uint64_t bytes, std::uint64_t rate) {
        const auto is_client = [&](const Simulated& host) {
            return host.source == source && host.bytes < kSize && !host.frozen;
        };
        const auto clients = static_cast<std::uint64_t>(std::ranges::count_if(hosts, is_client));
        for (std::size_t number = 0; number < hosts.size(); ++number) {
            Simulated& host = hosts[number];
            if (host.source != source) continue;
            if (is_client(host)) {
                const std::uint64_t sent =
                    std::min({rate / clients, host.down, bytes - std::min(bytes, host.bytes)});
                host.bytes += sent;
                if (source == RelayTree::kOrigin) origin_sent += sent;
                tree.update(number, {host.bytes, rate > 0}, now);
            }
            send_from(number, host.bytes, host.up);
        }
    }

    /// Returns how many hosts are complete afterwards.
    std::ptrdiff_t run(int steps, std::uint64_t origin_rate = kRate) {
        for (; steps > 0; --steps) {
            for (const auto& [host, source] : tree.take_changes()) hosts[host].source = source;
            now += std::chrono::milliseconds(250);
            send_from(RelayTree::kOrigin, kSize, origin_rate);
            for (Simulated& host : hosts)
                if (host.bytes == kSize) host.source = RelayTree::kOrigin;
            tree.review(now);
        }
        return std::ranges::count(hosts, kSize, &Simulated::bytes);
    }

    RelayTree tree{kSize};
    std::vector<Simulated> hosts;
    std::uint64_t origin_sent = 0;
    Clock::time_point now;
};

TEST_F(RelayTreeTest, AChainTakesTheTimeOfOneCopyAndATreeOfTwo) {
    start(20);
    EXPECT_EQ(run(10), 20);
    start(500);
    EXPECT_EQ(run(20), 500);
    EXPECT_EQ(origin_sent, kSize);
}

TEST_F(RelayTreeTest, ASlowOriginStillSendsOneCopy) {
    for (const std::size_t count : {2U, 3U, 20U}) {
        start(count);
        EXPECT_EQ(run(101, kRate / 10), std::ssize(hosts));
        EXPECT_EQ(origin_sent, kSize);
    }
}

TEST_F(RelayTreeTest, OthersDoNotWaitForABadHost) {
    constexpr std::uint64_t kSlow = kRate / 100;
    for (const Simulated bad : {Simulated{kSlow, kSlow}, Simulated{kSlow, kRate}, Simulated{0, kRate},
                                Simulated{kRate, kRate, true}})
        for (const std::size_t place : {0U, 1U, 2U, 10U}) {
            SCOPED_TRACE(testing::Message()
                         << "host " << place << ", up " << bad.up << ", down " << bad.down);
            start(20);
            hosts[place] = bad;
            EXPECT_GE(run(40), 19);
            EXPECT_LE(origin_sent, 3 * kSize);
        }
}

TEST_F(RelayTreeTest, TheOriginServesAllAfterOneReviewIfNoPortIsOpen) {
    start(20);
    for (Simulated& host : hosts) host.up = 0;
    EXPECT_EQ(run(16, 20 * kRate), 20);
}

TEST_F(RelayTreeTest, TheChainClosesWhereAHostLeaves) {
    start(3);
    tree.take_changes();
    tree.leave(1, now);
    EXPECT_THAT(tree.take_changes(), testing::ElementsAre(testing::Pair(2, 0)));
}

}  // namespace
}  // namespace shoal::client::push
