#include "client/channels/publish/local_daemon.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>

#include "tests/client/remote/fake_rpc.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;
using testing::ElementsAre;

class LocalDaemonTest : public testing::Test {
  protected:
    LocalDaemonTest() {
        rpc_->methods["torrent-get"] = [this](const json&) { return json{{"torrents", torrents_}}; };
        rpc_->methods["torrent-remove"] = [this](const json& request) {
            for (const json& id : request.at("ids"))
                removed_.push_back(torrents_.at(id.get<std::size_t>() - 1).at("hashString"));
            return json::object();
        };
    }
    void add(const std::string& hash, std::chrono::seconds age = {}) {
        torrents_.push_back({{"id", torrents_.size() + 1},
                             {"name", "clip"},
                             {"hashString", hash},
                             {"downloadDir", "/sources/" + hash},
                             {"labels", json::array({"cam"})},
                             {"shoalSource", true},
                             {"addedDate", std::time(nullptr) - age.count()}});
    }

    std::shared_ptr<remote::FakeRpc> rpc_ = std::make_shared<remote::FakeRpc>();
    LocalDaemon daemon_{rpc_};
    json torrents_ = json::array();
    std::vector<std::string> removed_;
};

TEST_F(LocalDaemonTest, KeepsWhatWasAddedAfterTheLastKeptRelease) {
    for (const char* hash : {"dropped", "kept", "pending"}) add(hash);
    daemon_.keep_only("cam", {"kept", "new"});
    EXPECT_THAT(removed_, ElementsAre("dropped"));
}

TEST_F(LocalDaemonTest, RemovesThePreviousReleaseIfOnlyTheNewOneIsKept) {
    for (const char* hash : {"previous", "pending"}) add(hash);
    daemon_.keep_only("cam", {"new"}, "previous");
    EXPECT_THAT(removed_, ElementsAre("previous"));
}

TEST_F(LocalDaemonTest, KeepsWhatIsRecentIfOtherMachinesHavePublishedTheEarlierReleases) {
    add("dropped", std::chrono::hours(2));
    add("pending");
    daemon_.keep_only("cam", {"elsewhere", "new"}, "elsewhere");
    EXPECT_THAT(removed_, ElementsAre("dropped"));
}

TEST_F(LocalDaemonTest, RemovesEverythingOfARemovedChannel) {
    add("pending");
    daemon_.keep_only("cam", {});
    EXPECT_THAT(removed_, ElementsAre("pending"));
}

}  // namespace
}  // namespace shoal::client
