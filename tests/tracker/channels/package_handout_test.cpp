#include "tracker/channels/package_handout.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "channel/release_manifest.hpp"
#include "tests/tracker/channels/publications.hpp"
#include "tracker/channels/channel_table.hpp"

namespace shoal::tracker {
namespace {

using channel::PackageTorrent;
using channel::test::refusal;

KeptRelease release_with_index(std::size_t bytes) {
    std::string manifest = "d";
    BencodeWriter(manifest).entry(manifest::kChunkIndexKey, std::string(bytes, 'i'));
    manifest += manifest_of(1000).substr(1);
    channel::Release release = channel::test::plain_release();
    channel::describe(manifest, release);
    const channel::SignedRelease made = channel::sign_release(release, channel::test::key(2));
    return kept_release(made, shared_bytes(channel::write_package(made, manifest)), 1);
}

class Handouts : public testing::Test {
  protected:
    PackageHandout::Answer ask(std::int64_t now, PackageHandout::Request request = {}) {
        return handout_.answer(release_, request, now, [this] { return hosts_; });
    }
    /// Returns how many of 100 followers get the package. Their responses last until they are cleared.
    std::size_t served(std::int64_t now, bool stalled) {
        const std::size_t before = responses_.size();
        for (int follower = 0; follower < 100; ++follower)
            if (auto package = ask(now, {.stalled = stalled}).package) responses_.push_back(package);
        return responses_.size() - before;
    }

    KeptRelease release_ = release_with_index(500'000);
    std::size_t hosts_ = 100;
    PackageHandout handout_;
    std::vector<std::shared_ptr<const std::string>> responses_;
};

TEST_F(Handouts, FourFollowersSeedBothFormsAndTheOthersGetTheTorrentOfTheirs) {
    const PackageTorrent whole = PackageTorrent::of(*release_.package);
    const PackageTorrent small = PackageTorrent::of(channel::without_chunk_index(*release_.package));
    const PackageHandout::Answer first = ask(0);
    EXPECT_EQ(first.package.get(), release_.package.get());
    EXPECT_EQ(first.swarms, (std::vector{whole, small}));
    EXPECT_EQ(served(0, false), 3U);
    EXPECT_EQ(ask(0).torrent, whole);
    EXPECT_EQ(ask(0, {.with_index = false}).torrent, small);
}

TEST_F(Handouts, FewFollowersAndSmallPackagesNeedNoSwarm) {
    hosts_ = 4;
    EXPECT_EQ(served(0, false), 100U);
    hosts_ = 1000;
    release_ = release_with_index(15'000);
    EXPECT_EQ(served(0, false), 100U);
    EXPECT_TRUE(ask(0).swarms.empty());
}

TEST_F(Handouts, StalledFollowersWaitForTheFirstSeedsAndAreThenServedInGrowingRounds) {
    ASSERT_EQ(served(0, false), 4U);
    EXPECT_EQ(served(20, true), 0U);
    responses_.clear();
    EXPECT_EQ(served(21, true), 0U);
    EXPECT_EQ(served(23, false), 0U);
    EXPECT_EQ(served(23, true), 8U);
    responses_.clear();
    EXPECT_EQ(served(26, true), 16U);
}

TEST_F(Handouts, ResponsesThatNeverEndDelayTheOthersByAMinute) {
    ASSERT_EQ(served(0, false), 4U);
    EXPECT_EQ(served(59, true), 0U);
    EXPECT_EQ(served(62, true), 8U);
}

TEST_F(Handouts, LateFollowersBecomeNewSeeds) {
    ASSERT_EQ(served(0, false), 4U);
    responses_.clear();
    handout_.expire(29);
    EXPECT_EQ(served(29, false), 0U);
    handout_.expire(30);
    EXPECT_EQ(served(30, false), 4U);
}

TEST(PackageTorrent, IsReadOnlyInItsOwnForm) {
    const PackageTorrent torrent = PackageTorrent::of(std::string(5 << 20, 'a'));
    const auto read = [](const std::string& bytes, std::size_t max_size = 5 << 20) {
        return refusal([&] { PackageTorrent::read(bytes, max_size, "it"); });
    };
    EXPECT_LT(torrent.info().size(), 1400U);
    EXPECT_EQ(PackageTorrent::read(torrent.info(), 5 << 20, "it"), torrent);
    EXPECT_THAT(read(torrent.info(), 1000), testing::HasSubstr("too large"));
    EXPECT_THAT(read(PackageTorrent{}.info()), testing::HasSubstr("empty"));
    EXPECT_THAT(read(PackageTorrent{100, torrent.pieces}.info()), testing::HasSubstr("not the torrent"));
    EXPECT_THAT(read(torrent.info() + "e"), testing::HasSubstr("not the torrent"));
}

TEST(PackageTorrent, OnlyAFollowerAcceptsAMissingIndexAndNobodyAWrongOne) {
    const auto read = [](const std::string& package, channel::ChunkIndexIs index) {
        return channel::read_package(package, channel::test::plain_root(), 10'000, "it", index).manifest;
    };
    std::string package = *release_with_index(100).package;
    const std::string small = channel::without_chunk_index(package);
    EXPECT_EQ(read(small, channel::ChunkIndexIs::kOptional), manifest_of(1000));
    EXPECT_THAT(refusal([&] { read(small, channel::ChunkIndexIs::kRequired); }),
                testing::HasSubstr("chunk index"));
    package[package.find("iiii")] = 'j';
    EXPECT_THAT(refusal([&] { read(package, channel::ChunkIndexIs::kOptional); }),
                testing::HasSubstr("chunk index"));
}

TEST(ChannelTable, HoldsOneCopyOfTheCurrentManifest) {
    ChannelTable table;
    table.put_root(first_file());
    for (const std::int64_t sequence : {1, 2}) {
        table.publish(kName, publication(sequence), channel::test::kNow);
        const ChannelView view = table.find(kName).value();
        EXPECT_EQ(view.publication(), publication(sequence));
        EXPECT_EQ(view.package, view.releases.back().package);
    }
}

}  // namespace
}  // namespace shoal::tracker
