
#include <gtest/gtest.h>

#include <string>

#include "tracker/web/status_json.hpp"

namespace shoal::tracker {
namespace {

std::string name_of(std::string id) {
    id.resize(PeerId::kSize, '\x01');
    return client_name(*PeerId::from_bytes(id));
}

TEST(ClientName, ReadsTheUsualFormAndThatOfAria2) {
    EXPECT_EQ(name_of("-TR3000-"), "Transmission 3.0.0.0");
    EXPECT_EQ(name_of("-XY1234-"), "XY 1.2.3.4");
    EXPECT_EQ(name_of("A2-1-36-0-"), "aria2 1.36.0");
}

TEST(ClientName, ShowsNothingOfOtherForms) {
    for (const char* id : {"", "M7-4-3--", "-TR3000", "-TR30\x1b[-", "A2-", "A2-1", "A2-abc-", "A2-1-3\x1b-"})
        EXPECT_EQ(name_of(id), "") << id;
}

}  // namespace
}  // namespace shoal::tracker
