#include "client/output/table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace shoal::client {
namespace {

TEST(Table, AlignsAndCutsTheLastColumn) {
    Table table({{"ID", Table::Align::kRight}, {"NAME", Table::Align::kLeft}});
    table.add({"7", "short"});
    table.add({"1234", "a name that is long"});
    EXPECT_EQ(table.text(0), "  ID  NAME\n   7  short\n1234  a name that is long\n");
    EXPECT_EQ(table.text(16), "  ID  NAME\n   7  short\n1234  a name th…\n");
}

TEST(Table, KeepsItsColumnsWithWideLetters) {
    Table table({{"NAME", Table::Align::kLeft, 4}, {"STATE", Table::Align::kLeft}});
    table.add({"模型.bin", "seeding"});
    table.add({"data.bin", "paused"});
    EXPECT_EQ(table.text(0), "NAME      STATE\n模型.bin  seeding\ndata.bin  paused\n");
}

TEST(Table, LeavesOutWhatMattersLeastAndIsNeverWider) {
    Table table({{"ID", Table::Align::kRight},
                 {"PEERS", Table::Align::kRight, 0, 2},
                 {"UP", Table::Align::kRight, 0, 1},
                 {"NAME", Table::Align::kLeft}});
    table.add({"7", "12", "34", "a name that is long"});
    EXPECT_EQ(table.text(24), "ID  PEERS  UP  NAME\n 7     12  34  a name t…\n") << "the name is cut first";
    EXPECT_EQ(table.text(20), "ID  UP  NAME\n 7  34  a name that…\n");
    EXPECT_EQ(table.text(13), "ID  NAME\n 7  a name t…\n");
    for (std::size_t width = 1; width < 40; ++width) {
        std::istringstream lines(table.text(width));
        for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), width) << line;
    }
}

TEST(Table, LeavesOutAnOptionalColumnOnlyIfItIsEmpty) {
    Table table({host_column(), {"NAME"}});
    table.add({"", "a"});
    EXPECT_EQ(table.text(0), "NAME\na\n");
    table.add({"node1", "b"});
    EXPECT_EQ(table.text(0), "HOST   NAME\n       a\nnode1  b\n");
}

}  // namespace
}  // namespace shoal::client
