#include "client/output/top_screen.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "common/text/display_width.hpp"

namespace shoal::client {
namespace {

using remote::TorrentRow;
using testing::HasSubstr;
using testing::Not;

TorrentRow row(std::int64_t id, const std::string& name) {
    TorrentRow row;
    row.id = id;
    row.name = name;
    row.status = 4;
    row.size = 1000;
    row.left = 500;
    row.done = 0.5;
    row.peers = 1;
    return row;
}

TEST(TopScreen, ShowsTheBusiestFirstAndAsManyAsFit) {
    std::vector<TorrentRow> rows{row(1, "idle"), row(2, "busy"), row(3, "complete")};
    rows[1].rate_down = 5'000'000;
    rows[2].left = 0;
    rows[2].error = 3;
    const std::string all = top_screen(rows, {});
    EXPECT_THAT(all, HasSubstr("3 torrents, 1 complete   down 5.0 MB/s   up 0 B/s   3 peers   1 FAILED\n"));
    EXPECT_LT(all.find("busy"), all.find("idle"));
    EXPECT_LT(all.find("idle"), all.rfind("complete"));
    EXPECT_THAT(all, HasSubstr("[##########----------]"));
    EXPECT_THAT(all, Not(HasSubstr("\x1b")));
    const std::string small = top_screen(rows, {80, 5});
    EXPECT_THAT(small, HasSubstr("busy"));
    EXPECT_THAT(small, Not(HasSubstr("idle")));
    EXPECT_THAT(small, HasSubstr("... and 2 more"));
}

TEST(TopScreen, TurnsThePageInAnyOrder) {
    std::vector<TorrentRow> rows;
    for (int number = 1; number <= 9; ++number)
        rows.push_back(row(number, std::string(3, char('j' - number))));
    const std::string second = top_screen(rows, {80, 8}, {}, {"name", 4});
    EXPECT_EQ(top_rows({80, 8}), 4u);
    EXPECT_THAT(second, HasSubstr("eee"));
    EXPECT_THAT(second, HasSubstr("hhh"));
    EXPECT_THAT(second, Not(HasSubstr("ddd")));
    EXPECT_THAT(second, HasSubstr("5 to 8 of 9"));
    EXPECT_THAT(top_screen(rows, {80, 8}, {}, {"id", 40}), HasSubstr("... and 5 more")) << "gone meanwhile";
}

TEST(TopScreen, IsCutToTheTerminalAndNamesHosts) {
    std::vector<TorrentRow> rows{row(1, "a name that would be wider than all the terminal is"),
                                 row(2, "模型")};
    std::istringstream lines(top_screen(rows, {60, 0}));
    for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), 60u) << line;
    EXPECT_THAT(top_screen(rows, {}), Not(HasSubstr("HOST")));
    rows[0].host = "node1";
    EXPECT_THAT(top_screen(rows, {60, 0}), HasSubstr("node1"));
    EXPECT_THAT(top_screen(rows, {}, {"node2"}), HasSubstr("NO ANSWER from node2   2 torrents"));
}

}  // namespace
}  // namespace shoal::client
