#include "client/daemon/torrents/torrent_merger.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "client/daemon/torrents/swarm_engine.hpp"
#include "client/metainfo/magnet.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;
using TrackerTiers = std::vector<std::vector<std::string>>;

/// Also records the trackers and web seeds that it is given.
class SourceRecordingSwarm : public client::FakeSwarm {
  public:
    void set_trackers(client::TorrentId, const TrackerTiers& tiers) override { trackers = tiers; }
    void add_web_seed(client::TorrentId, const std::string& url) override { web_seeds.push_back(url); }

    TrackerTiers trackers;
    std::vector<std::string> web_seeds;
};

class TorrentMergerTest : public testing::Test {
  protected:
    static constexpr const char* kOld = "http://old/announce";
    static constexpr const char* kNew = "http://new/announce";
    static constexpr const char* kForeign = "http://foreign/announce";
    static constexpr const char* kPrivate = "7:privatei1e";

    TorrentMergerTest() { restart(); }

    void restart() {
        engine_.reset();
        store_.reset();
        store_ = std::make_unique<StateStore>(folder_ / "state");
        swarm_ = std::make_unique<SourceRecordingSwarm>();
        options_.session.download_folder = (folder_ / "downloads").string();
        options_.is_foreign_tracker = [](const std::string& url) { return url == kForeign; };
        engine_ = std::make_unique<SwarmEngine>(
            *swarm_, *store_, options_, [] { return std::int64_t{1'800'000'000}; },
            [] { return WeekTime{}; });
        engine_->load();
    }
    /// @param info  more bencoded keys of the info dictionary
    static std::string file(const std::string& tracker, const std::string& info = "",
                            const std::string& web_seed = "") {
        return fmt::format(
            "d8:announce{}:{}4:infod6:lengthi1e4:name4:blob12:piece "
            "lengthi16384e6:pieces20:{}{}e8:url-list{}:{}e",
            tracker.size(), tracker, std::string(20, 'x'), info, web_seed.size(), web_seed);
    }
    static std::string link_to(const std::string& bytes) {
        return manifest::magnet_link(manifest::parse_manifest(bytes, "test"));
    }
    /// The torrent is paused, so that nobody contacts its web seeds.
    AddResult add(const std::string& source, TorrentRole role = TorrentRole::kDownload) {
        AddRequest request;
        (source.starts_with("magnet:") ? request.magnet : request.manifest) = source;
        request.paused = true;
        request.role = role;
        return engine_->add(request);
    }
    /// What the swarm was given for the torrent that joined last.
    [[nodiscard]] const client::TorrentSpec& spec() const { return swarm_->torrents.rbegin()->second.spec; }
    [[nodiscard]] manifest::Manifest joined() const {
        return manifest::parse_manifest(spec().manifest, "test");
    }

    test::TemporaryFolder folder_;
    EngineOptions options_;
    std::unique_ptr<StateStore> store_;
    std::unique_ptr<SourceRecordingSwarm> swarm_;
    std::unique_ptr<SwarmEngine> engine_;
};

TEST_F(TorrentMergerTest, NewSourcesAreUsedAtOnceAndAfterARestart) {
    add(file(kOld));
    const AddResult again = add(file(kNew, "", "http://files/blob"));
    EXPECT_TRUE(again.duplicate);
    EXPECT_THAT(again.merged.trackers, ElementsAre(kNew));
    EXPECT_THAT(again.merged.web_seeds, ElementsAre("http://files/blob"));
    EXPECT_FALSE(again.merged.metadata);
    EXPECT_EQ(swarm_->trackers, (TrackerTiers{{kNew}, {kOld}}));
    EXPECT_THAT(swarm_->web_seeds, ElementsAre("http://files/blob"));
    restart();
    EXPECT_EQ(joined().trackers, (TrackerTiers{{kNew}, {kOld}}));
    EXPECT_THAT(joined().web_seeds, ElementsAre("http://files/blob"));
}

TEST_F(TorrentMergerTest, KnownSourcesChangeNothing) {
    add(file(kOld));
    EXPECT_FALSE(add(file(kOld)).merged.any());
    EXPECT_FALSE(add(link_to(file(kOld))).merged.any());
    EXPECT_THAT(swarm_->trackers, IsEmpty());
    EXPECT_EQ(store_->manifest(1), file(kOld));
}

TEST_F(TorrentMergerTest, ATrackerThatTheUserRemovedStaysRemoved) {
    add(file(kOld));
    TorrentChange change;
    change.trackers = TrackerTiers{{"http://edited/announce"}};
    engine_->change(1, change);
    EXPECT_THAT(add(link_to(file(kOld)) + "&tr=" + kNew).merged.trackers, ElementsAre(kNew));
    restart();
    EXPECT_EQ(swarm_->trackers, (TrackerTiers{{kNew}, {"http://edited/announce"}}));
}

TEST_F(TorrentMergerTest, APrivateTorrentGainsWebSeedsButNoSecondTracker) {
    add(file(kOld, kPrivate));
    const Merged merged = add(file(kNew, kPrivate, "http://files/blob")).merged;
    EXPECT_THAT(merged.ignored, ElementsAre(Field(&Merged::Ignored::why, HasSubstr("private"))));
    EXPECT_THAT(merged.web_seeds, ElementsAre("http://files/blob"));
    EXPECT_THAT(swarm_->trackers, IsEmpty());
    restart();
    EXPECT_EQ(joined().trackers, TrackerTiers{{kOld}});
}

TEST_F(TorrentMergerTest, APrivateTorrentWithoutATrackerGainsOne) {
    add(file("", kPrivate));
    EXPECT_THAT(add(file(kNew, kPrivate)).merged.trackers, ElementsAre(kNew));
}

TEST_F(TorrentMergerTest, ATrackerOutsideTheFleetIsIgnored) {
    add(file(kOld));
    const Merged merged = add(link_to(file(kForeign)) + "&tr=" + kNew).merged;
    EXPECT_THAT(merged.ignored, ElementsAre(Field(&Merged::Ignored::url, kForeign)));
    EXPECT_EQ(swarm_->trackers, (TrackerTiers{{kNew}, {kOld}}));
}

TEST_F(TorrentMergerTest, TheSignedManifestOfAReleaseStaysAsItIs) {
    add(file(kOld), TorrentRole::kRelease);
    EXPECT_EQ(add(file(kNew, "", "http://files/blob")).merged.ignored.size(), 2u);
    EXPECT_EQ(store_->manifest(1), file(kOld));
}

TEST_F(TorrentMergerTest, AMagnetLinkGainsSourcesWhileItWaits) {
    add(link_to(file(kOld)) + "\n");
    EXPECT_FALSE(add(link_to(file(kNew, "", "http://files/a?b&c"))).merged.metadata);
    EXPECT_THAT(client::parse_magnet(spec().magnet).trackers, ElementsAre(kNew, kOld));
    restart();
    EXPECT_THAT(client::parse_magnet(spec().magnet).web_seeds, ElementsAre("http://files/a?b&c"));
}

TEST_F(TorrentMergerTest, AMagnetLinkGetsItsMetadataAndKeepsItsTrackers) {
    add(link_to(file(kOld)));
    EXPECT_TRUE(add(file(kNew)).merged.metadata);
    EXPECT_TRUE(engine_->view(1).has_metadata);
    EXPECT_NE(spec().folder, folder_ / "downloads") << "nothing grows under the final name";
    restart();
    EXPECT_EQ(joined().trackers, (TrackerTiers{{kNew}, {kOld}}));
}

TEST_F(TorrentMergerTest, APrivateManifestReplacesTheTrackersOfAMagnetLink) {
    add(link_to(file(kOld, kPrivate)));
    add(file(kNew, kPrivate));
    EXPECT_EQ(joined().trackers, TrackerTiers{{kNew}});
}

TEST_F(TorrentMergerTest, AManifestMustMatchBothHashesOfAMagnetLink) {
    add(link_to(file(kOld)) + "&xt=urn:btmh:1220" + std::string(64, 'a'));
    EXPECT_THROW(add(file(kOld)), Error);
    EXPECT_FALSE(engine_->view(1).has_metadata);
}

TEST_F(TorrentMergerTest, AManifestThatTheStateLostIsRestored) {
    add(file(kOld));
    store_->set_manifest_aside(1, "damaged");
    restart();
    ASSERT_EQ(engine_->view(1).trouble, TroubleKind::kLocal);
    EXPECT_TRUE(add(file(kOld)).merged.metadata);
    EXPECT_EQ(engine_->view(1).trouble, TroubleKind::kNone);
    EXPECT_EQ(spec().manifest, file(kOld));
}

TEST_F(TorrentMergerTest, AQueuedTorrentOfTheSameBatchJoinsWithTheNewTracker) {
    options_.fitting = 1;
    restart();
    AddRequest running;
    running.manifest = file(kOld, "6:source1:x");
    engine_->add(running);
    engine_->add_together([&] {
        add(file(kOld));
        add(file(kNew));
    });
    ASSERT_EQ(swarm_->torrents.size(), 1u);
    engine_->remove(1, false);
    engine_->join_next();
    EXPECT_EQ(joined().trackers, (TrackerTiers{{kNew}, {kOld}}));
}

TEST_F(TorrentMergerTest, MalformedUrlsDoNotPreventAMerge) {
    add(file("no URL", "", "http://files/my blob"));
    EXPECT_THAT(add(file(kNew, "", "s3://bucket/blob")).merged.web_seeds, IsEmpty());
    restart();
    EXPECT_EQ(joined().trackers, TrackerTiers{{kNew}});
    EXPECT_THAT(joined().web_seeds, ElementsAre("http://files/my%20blob"));
}

}  // namespace
}  // namespace shoal::daemon
