#include "client/channels/publish/release_content.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "manifest/create.hpp"
#include "tests/client/remote/fake_rpc.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

class ReleaseContentTest : public testing::Test {
  protected:
    ReleaseContentTest() {
        std::ofstream(folder_ / "clip") << "content";
        manifest::CreateOptions create;
        create.content = folder_ / "clip";
        const auto warn = [this](const std::string& warning) { warnings_.push_back(warning); };
        const std::string bytes = manifest::create_manifest(create, {}).bytes;
        content_.emplace(create.content, Seed(bytes, manifest::parse_manifest(bytes, "clip"), create.content),
                         warn, [this] { return rpc_ ? std::optional(LocalDaemon(rpc_)) : std::nullopt; });
        rpc_->methods["torrent-get"] = [this](const json&) { return json{{"torrents", torrents_}}; };
        rpc_->methods["torrent-reannounce"] = [](const json&) { return json::object(); };
        rpc_->methods["torrent-remove"] = [this](const json&) { return torrents_ = json::array(); };
        rpc_->methods["torrent-add"] = [this](const json& request) {
            json torrent{{"id", 1},
                         {"name", "clip"},
                         {"hashString", "ff"},
                         {"downloadDir", request.at("download-dir")},
                         {"labels", request.at("labels")}};
            torrent.update(state_);
            torrents_.push_back(torrent);
            return json{{"torrent-added", torrent}};
        };
    }
    bool hand_over() { return content_->hand_over("cam", {}, stop_); }

    test::TemporaryFolder folder_;
    StopSignal stop_;
    std::shared_ptr<remote::FakeRpc> rpc_ = std::make_shared<remote::FakeRpc>();
    json torrents_ = json::array();
    json state_{{"status", 6}, {"leftUntilDone", 0}, {"error", 0}, {"errorString", ""}};  ///< seeding
    std::vector<std::string> warnings_;
    std::optional<ReleaseContent> content_;
};

TEST_F(ReleaseContentTest, StaysWithTheDaemonOnceItIsPublished) {
    ASSERT_TRUE(hand_over());
    content_->leave_with_daemon();
    content_.reset();
    EXPECT_EQ(torrents_.size(), 1u);
    EXPECT_THAT(rpc_->calls, testing::Contains("torrent-reannounce"));
}

TEST_F(ReleaseContentTest, IsTakenFromTheDaemonIfItWasNotPublished) {
    ASSERT_TRUE(hand_over());
    EXPECT_EQ(torrents_.size(), 1u);
    content_.reset();
    EXPECT_TRUE(torrents_.empty());
}

TEST_F(ReleaseContentTest, IsLeftToThePublisherWithoutADaemonThatCanReadIt) {
    state_.update(json{{"error", 3}, {"errorString", "Permission denied"}});
    EXPECT_FALSE(hand_over());
    EXPECT_TRUE(torrents_.empty());
    EXPECT_THAT(warnings_, testing::Contains("the daemon: Permission denied: seeding from this process"));
    rpc_.reset();
    EXPECT_FALSE(hand_over());
}

TEST_F(ReleaseContentTest, IsRefusedIfItChangesAfterHashing) {
    EXPECT_NO_THROW(content_->require_unchanged());
    std::ofstream(content_->seed().content, std::ios::app) << "more";
    EXPECT_THROW(content_->require_unchanged(), Error);
    state_.update(json{{"status", 4}, {"leftUntilDone", 7}});
    EXPECT_THROW(hand_over(), Error);
}

}  // namespace
}  // namespace shoal::client
