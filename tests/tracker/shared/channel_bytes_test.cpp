#include "tracker/shared/channel_bytes.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::tracker::shared {
namespace {

HostRecord host() {
    return {"camera/latest", "1", "node1", "canary,new", "failed", "the disk is full", 1, 2, 3, 4, 5};
}

EventRecord event() {
    return {"camera/latest", 5, "10.0.0.1", "release 1"};
}

TEST(ChannelBytes, GiveBackABatch) {
    Changes changes;
    changes.removed_channels = {"old"};
    changes.channels = {{"camera/latest", "root", "publication", "ratchet", ""}};
    changes.releases = {{"camera/latest", std::string(32, 'd'), 1, "package"}, {"other", "", 1, ""}};
    changes.hosts = {host()};
    changes.events = {event()};
    const auto read = read_channel_batch(channel_batch_bytes(changes));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->removed_channels, changes.removed_channels);
    ASSERT_EQ(read->channels.size(), 2u) << "one a name";
    EXPECT_EQ(read->channels.front(), (ChannelRecord{"camera/latest", "", "", "", ""}));
    EXPECT_EQ(read->hosts, changes.hosts);
    EXPECT_EQ(read->events, changes.events);
}

TEST(ChannelBytes, RefuseWhatIsNone) {
    const std::string good = host_value(host());
    EXPECT_EQ(read_host("camera/latest", good), host());
    constexpr std::size_t kSizeIn060 = 89;
    for (std::size_t size = 0; size < good.size(); ++size)
        EXPECT_EQ(read_host("camera/latest", good.substr(0, size)).has_value(), size == kSizeIn060) << size;
    EXPECT_FALSE(read_host("camera/latest", good + "x"));
    HostRecord bad = host();
    bad.why = "two\nlines";
    EXPECT_FALSE(read_host("camera/latest", host_value(bad)));
    bad = host();
    bad.seen_at = -1;
    EXPECT_FALSE(read_host("camera/latest", host_value(bad)));
    EXPECT_FALSE(read_event("camera/latest", event_value(event()).substr(1)));
    EXPECT_FALSE(read_channel_batch("junk"));
}

}  // namespace
}  // namespace shoal::tracker::shared
