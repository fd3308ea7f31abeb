#include "tracker/shared/channel_bytes.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::tracker::shared {
namespace {

EventRecord event() {
    return {"camera/latest", 5, "10.0.0.1", "release 1"};
}

TEST(ChannelBytes, GiveBackABatch) {
    Changes changes;
    changes.removed_channels = {"old"};
    changes.channels = {{"camera/latest", "root", "publication", "ratchet", ""}};
    changes.releases = {{"camera/latest", std::string(32, 'd'), 1, "package"}, {"other", "", 1, ""}};
    changes.reports = {{"follower", "camera/latest", "a:b", "{}"}, {"host", "", "a", "[]"}};
    changes.events = {event()};
    const auto read = read_channel_batch(channel_batch_bytes(changes));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->removed_channels, changes.removed_channels);
    ASSERT_EQ(read->channels.size(), 2u) << "one a name";
    EXPECT_EQ(read->channels.front(), (ChannelRecord{"camera/latest", "", "", "", ""}));
    EXPECT_EQ(read->reports, changes.reports);
    EXPECT_EQ(read->events, changes.events);
}

TEST(ChannelBytes, RefuseWhatIsNone) {
    EXPECT_FALSE(read_old_host("camera/latest", "\1junk"));
    EXPECT_FALSE(read_report("camera/latest", "no kind", "{}"));
    EXPECT_FALSE(read_event("camera/latest", event_value(event()).substr(1)));
    EXPECT_FALSE(read_channel_batch("junk"));
}

}  // namespace
}  // namespace shoal::tracker::shared
