#include "client/remote/add_request.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/client/remote/fake_rpc.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

json added_torrent() {
    return {{"torrent-added", {{"id", 1}, {"name", "a"}, {"hashString", "ff"}}}};
}

TEST(AddTorrents, SendsAtMostAThousandInOneRequest) {
    remote::FakeRpc rpc;
    std::vector<std::size_t> sizes;
    rpc.methods["torrents-add"] = [&](const json& request) {
        sizes.push_back(request.at("torrents").size());
        return json{{"torrents", std::vector<json>(sizes.back(), added_torrent())}};
    };
    EXPECT_EQ(add_torrents(rpc, std::vector<remote::AddCall>(1001, {"a.torrent", "{}"})).size(), 1001u);
    EXPECT_THAT(sizes, testing::ElementsAre(1000, 1));
}

TEST(AddTorrents, SendsThemOneByOneToAnotherTransmissionAndNamesTheRefused) {
    remote::FakeRpc rpc;
    rpc.methods["torrent-add"] = [](const json& request) {
        if (request.contains("bad")) throw remote::Refusal("torrent-add", "invalid");
        return added_torrent();
    };
    const auto added = add_torrents(rpc, {{"bad.torrent", R"({"bad":1})"}, {"good.torrent", "{}"}});
    EXPECT_THAT(rpc.calls, testing::ElementsAre("torrents-add", "torrent-add", "torrent-add"));
    EXPECT_EQ(added.at(0).refused, "bad.torrent: invalid");
    EXPECT_EQ(added.at(1).torrent, "good.torrent");
    EXPECT_EQ(added.at(1).refused, "");
}

}  // namespace
}  // namespace shoal::client
