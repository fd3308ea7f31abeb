#include "client/session/torrent/torrent_params.hpp"

#include <gtest/gtest.h>

#include <string>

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

}  // namespace
}  // namespace shoal::client
