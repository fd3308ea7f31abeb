#include <fmt/format.h>
#include <gtest/gtest.h>

#include <list>

#include "client/session/stripes/limit_shares.hpp"
#include "client/session/stripes/stripe_layout.hpp"
#include "client/session/stripes/stripe_view.hpp"
#include "client/session/wire/wire.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/hex.hpp"
#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

constexpr int kManyPieces = 257;  // enough for four stripes, and not a multiple of four

TEST(StripeLayout, StripesHoldEveryNthPieceAndSmallTorrentsHaveNone) {
    EXPECT_EQ(max_stripes(LoopbackContent(127).info()), 1);
    const LoopbackContent content(kManyPieces);
    EXPECT_EQ(max_stripes(content.info()), 4);
    const auto first = stripe_manifest(content.info(), {0, 4});
    const auto second = stripe_manifest(content.info(), {1, 4});
    EXPECT_EQ(first->num_pieces(), 65);
    EXPECT_EQ(second->num_pieces(), 64);
    EXPECT_EQ(second->hash_for_piece(lt::piece_index_t(2)),
              content.info().hash_for_piece(lt::piece_index_t(9)));
    EXPECT_EQ(second->name(), content.info().name());
    EXPECT_EQ(second->info("name").string_value(),
              fmt::format("{}.1.4", hex(content.info().info_hashes().v1.to_string())));
}

TEST(StripeOffer, IsReadAsWrittenAndRefusedIfMalformed) {
    const std::string message = wire::stripes(9, {true, {6900, 258}});
    EXPECT_EQ(message, std::string("\0\0\0\7\24\11\1\32\364\1\2", 11));
    const auto offer = wire::parse_stripes(message.substr(6));
    ASSERT_TRUE(offer);
    EXPECT_TRUE(offer->complete);
    EXPECT_EQ(offer->ports, (std::vector<std::uint16_t>{6900, 258}));
    for (const char* const body : {"", "x", "xab", "xabcde"}) EXPECT_FALSE(wire::parse_stripes(body)) << body;
}

TEST(LimitShares, FollowTheTrafficAndAddUpToTheLimit) {
    LimitShares shares;
    shares.sample({0, 0});
    EXPECT_DOUBLE_EQ(shares.share(0), 0.5);
    shares.sample({1000, 0});
    EXPECT_DOUBLE_EQ(shares.share(0), 0.95);
    EXPECT_DOUBLE_EQ(shares.share(1), 0.05);
    for (std::uint64_t step = 1; step <= 20; ++step) shares.sample({1000, step * 50});
    EXPECT_GT(shares.share(1), 0.9);
    EXPECT_DOUBLE_EQ(shares.share(0) + shares.share(1), 1);
}

/// Whole swarms in one process, so that the sanitizers see all their threads.
class Stripes : public testing::Test {
  protected:
    struct Host {
        std::unique_ptr<Swarm> swarm;
        TorrentId torrent = 0;
        Endpoint address;
        std::filesystem::path folder;
        bool flushed = false;
    };

    Host& start(int threads, const std::vector<Endpoint>& peers, std::uint64_t limit_up = 0) {
        SessionProfile profile;
        profile.listen = {{*IpAddress::parse("127.0.0.1"), 0}};
        profile.dht = profile.lsd = false;
        profile.network_threads = threads;
        profile.limit_up = limit_up;
        const bool seed = hosts_.empty();
        Host& host = hosts_.emplace_back();
        host.swarm = open_swarm(profile);
        host.folder = content_.folder_for(static_cast<int>(hosts_.size()), seed);
        TorrentSpec spec;
        const auto info = content_.info().info_section();
        spec.manifest = "d4:info" + std::string(info.begin(), info.end()) + "e";
        spec.folder = host.folder;
        spec.peers = peers;
        if (seed) spec.have.assign(kManyPieces, true);
        host.torrent = host.swarm->add(spec);
        EXPECT_TRUE(drive(
            [&] { return host.address.port != 0 && status(host).state != TorrentStatus::State::kChecking; }));
        return host;
    }

    template <class Condition>
    bool drive(Condition condition) {
        return eventually([&] {
            for (Host& host : hosts_) {
                for (const Event& event : host.swarm->wait({})) {
                    if (const auto* const listening = std::get_if<Listening>(&event))
                        host.address = listening->endpoint;
                    host.flushed = host.flushed || std::holds_alternative<Flushed>(event);
                    EXPECT_FALSE(std::holds_alternative<TorrentFailed>(event));
                }
            }
            return condition();
        });
    }

    static TorrentStatus status(const Host& host) { return host.swarm->status(host.torrent); }

    /// Returns whether the leecher's only connections to the seed are those of stripes.
    static bool uses_stripes(const Host& leecher, const Host& seed) {
        const auto peers = leecher.swarm->peer_details(leecher.torrent);
        return peers.size() == 1 && peers[0].endpoint != seed.address;
    }

    void expect_complete(const Host& host) {
        ASSERT_TRUE(
            drive([&] { return host.flushed && status(host).state == TorrentStatus::State::kSeeding; }));
        EXPECT_TRUE(read_file(host.folder / "content", kBytes) ==
                    read_file(hosts_.front().folder / "content", kBytes));
    }

    static constexpr std::size_t kBytes = std::size_t{kManyPieces} * LoopbackContent::kPieceSize;
    static constexpr std::uint64_t kSlow = 100'000;
    const LoopbackContent content_{kManyPieces};
    std::list<Host> hosts_;
};

TEST_F(Stripes, ReplaceTheOrdinaryConnectionAndCountAsOnePeer) {
    const Host& seed = start(4, {}, kSlow);
    const Host& leecher = start(2, {seed.address});
    ASSERT_TRUE(drive([&] { return uses_stripes(leecher, seed) && status(seed).peers == 1; }));
    seed.swarm->limit_session(0, 0, 100);
    expect_complete(leecher);
    EXPECT_GE(status(leecher).downloaded, kBytes);
    EXPECT_TRUE(drive([&] { return status(seed).uploaded >= kBytes; }));
}

TEST_F(Stripes, PassTheirPiecesToAHostWithOneThreadAndTakeItsPieces) {
    const Host& seed = start(4, {}, kSlow);
    const Host& striped = start(4, {seed.address});
    ASSERT_TRUE(drive([&] { return uses_stripes(striped, seed); }));
    const Host& single = start(1, {seed.address, striped.address});
    const Host& last = start(3, {striped.address});
    seed.swarm->limit_session(0, 0, 100);
    for (const Host* const host : {&striped, &single, &last}) expect_complete(*host);
}

TEST_F(Stripes, EndWithAPauseAndReturnAfterIt) {
    const Host& seed = start(4, {}, 10 * kSlow);
    const Host& leecher = start(4, {seed.address});
    ASSERT_TRUE(drive([&] { return uses_stripes(leecher, seed) && status(leecher).pieces_have > 4; }));
    leecher.swarm->pause(leecher.torrent);
    ASSERT_TRUE(drive([&] { return status(seed).peers == 0; }));
    seed.swarm->limit_session(0, kSlow, 100);
    leecher.swarm->retry(leecher.torrent);
    ASSERT_TRUE(drive([&] { return uses_stripes(leecher, seed); }));
    seed.swarm->limit_session(0, 0, 100);
    expect_complete(leecher);
}

TEST(StripePeers, HaveTheSumOfTheRatesOfUnequalStripes) {
    const auto peer = [](std::uint64_t down, std::uint64_t up) {
        PeerDetail detail;
        detail.rate_down = down;
        detail.rate_up = up;
        return detail;
    };
    const auto merged = merge_stripe_peers({{peer(960, 50)}, {peer(10, 0), peer(30, 0)}, {}});
    ASSERT_EQ(merged.size(), 2U);
    EXPECT_EQ(merged[0].rate_down, 250U);
    EXPECT_EQ(merged[1].rate_down, 750U);
    EXPECT_EQ(merged[0].rate_up, 25U);
    EXPECT_EQ(merged[1].rate_up, 25U);
    EXPECT_TRUE(merge_stripe_peers({}).empty());
}

}  // namespace
}  // namespace shoal::client
