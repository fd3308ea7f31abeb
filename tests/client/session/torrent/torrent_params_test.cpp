#include "client/session/torrent/torrent_params.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace shoal::client {
namespace {

/// @param pieces  of 16 KiB
lt::add_torrent_params params(int pieces, const std::string& announce) {
    TorrentSpec spec;
    spec.manifest = "d" + announce + "4:infod6:lengthi" + std::to_string(pieces * 16384) +
                    "e4:name1:x12:piece lengthi16384e6:pieces" + std::to_string(20 * pieces) + ":" +
                    std::string(20u * static_cast<unsigned>(pieces), 'x') + "ee";
    return torrent_params(spec);
}

TEST(TorrentParams, OnlyASinglePieceWithATrackerNeedsNoGossip) {
    const std::string tracker = "8:announce17:http://t/announce";
    EXPECT_TRUE(tracker_is_enough(params(1, tracker)));
    EXPECT_FALSE(tracker_is_enough(params(1, "")));
    EXPECT_FALSE(tracker_is_enough(params(2, tracker)));
}

TEST(TorrentParams, TakesTheDhtNodesOfAMagnetLink) {
    TorrentSpec spec;
    spec.magnet = "magnet:?xt=urn:btih:" + std::string(40, 'a') + "&dht=node:6881&dht=%5B%3A%3A1%5D:7";
    const std::vector<std::pair<std::string, int>> nodes{{"node", 6881}, {"::1", 7}};
    EXPECT_EQ(torrent_params(spec).dht_nodes, nodes);
}

}  // namespace
}  // namespace shoal::client
