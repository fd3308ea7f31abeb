#include "client/metainfo/torrent_list.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;

TEST(TorrentList, PutsTheLargestFirstAndWhatHasNoSizeLast) {
    const test::TemporaryFolder folder;
    const auto torrent = [&](const std::string& name, std::size_t pieces) {
        const std::string hashes(20 * pieces, 'x');
        std::ofstream(folder / name) << "d4:infod6:lengthi" << 16384 * pieces
                                     << "e4:name1:a12:piece lengthi16384e6:pieces" << hashes.size() << ":"
                                     << hashes << "ee";
        return (folder / name).string();
    };
    const std::string small = torrent("small", 1);
    const std::string large = torrent("large", 3);
    const std::string middle = torrent("middle", 2);
    std::ofstream(folder / "broken") << "no manifest";
    const std::string broken = (folder / "broken").string();
    const std::string url = "http://10.0.0.1/a.torrent";
    std::vector<std::string> torrents{url, small, broken, large, "-", middle};
    largest_first(torrents);
    EXPECT_THAT(torrents, ElementsAre(large, middle, small, url, broken, "-"));
}

}  // namespace
}  // namespace shoal::client
