#include "client/receive/download/seed_after_download.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "manifest/create.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class Seeding : public testing::Test, public DownloadListener {
  protected:
    /// Begins to seed a file whose download took a minute.
    void begin() {
        manifest::CreateOptions create;
        create.content = folder_ / "file";
        std::ofstream(create.content) << "content";
        options_.target = folder_.path();
        claim_.emplace(DownloadContent{{"file", manifest::create_manifest(create, {}).bytes, {}}}, options_,
                       *this);
        claim_->start(kBegun);
        seed_.emplace(swarm_, *claim_).begin(swarm_.add({}), kBegun, 1min);
        status_.bytes = 1000;
    }
    bool stays_after(std::chrono::seconds time) { return seed_->poll(status_, kBegun + time); }

    bool on_checking(std::uint64_t, std::uint64_t) override { return true; }
    void on_progress(const DownloadProgress&) override {}
    void on_warning(const std::string& message) override { ADD_FAILURE() << message; }
    void on_done(const DownloadResult&) override {}

    static constexpr SeedAfterDownload::TimePoint kBegun{1h};
    test::TemporaryFolder folder_;
    DownloadOptions options_;
    FakeSwarm swarm_;
    TorrentStatus status_;
    std::optional<DownloadClaim> claim_;
    std::optional<SeedAfterDownload> seed_;
};

TEST_F(Seeding, LeavesWhenNobodyIsLeft) {
    begin();
    EXPECT_FALSE(stays_after(0s));
}

TEST_F(Seeding, WaitsForTheTrackersCount) {
    options_.trackers = {"http://127.0.0.1/announce"};
    begin();
    EXPECT_TRUE(stays_after(0s));
    EXPECT_EQ(swarm_.calls, std::vector<std::string>{"add 1"});
    seed_->on_tracker_answered();
    EXPECT_FALSE(stays_after(1s));
}

TEST_F(Seeding, AsksTheTrackersAgainWhileOnlyTheySeeLeechers) {
    begin();
    seed_->on_tracker_answered();
    status_.tracker_leechers = 3;
    std::string asked;
    for (int second = 0; second < 40; ++second) {
        swarm_.calls.clear();
        EXPECT_TRUE(stays_after(std::chrono::seconds(second)));
        if (swarm_.calls == std::vector<std::string>{"reannounce 1"}) asked += " " + std::to_string(second);
    }
    EXPECT_EQ(asked, " 2 6 14 24 34");
}

TEST_F(Seeding, CountsWhoWasDoneAndHasLeft) {
    options_.goals.peers_done = 2;
    begin();
    status_.seeds = 1;
    EXPECT_TRUE(stays_after(0s));
    status_.seeds = 2;
    EXPECT_FALSE(stays_after(1s));
}

}  // namespace
}  // namespace shoal::client
