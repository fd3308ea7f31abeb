#include "client/session/membership/tracker_urls.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

class TrackerUrlsTest : public testing::Test {
  protected:
    int version = 1;
    std::shared_ptr<MemberKeys> keys = std::make_shared<MemberKeys>([this] {
        Membership membership;
        membership.version = version;
        membership.announce_url = [key = std::to_string(version)](const std::string& url) {
            return url == "http://ours/announce" ? url + "/" + key : "";
        };
        return membership;
    });
    TrackerUrls urls{keys};
};

TEST_F(TrackerUrlsTest, AddsTheKeyAndDropsOtherTrackers) {
    lt::add_torrent_params params;
    params.ti = std::make_shared<lt::torrent_info>(LoopbackContent(1).info());
    params.ti->add_tracker("http://theirs/announce", 0);
    params.ti->add_tracker("http://ours/announce", 1);
    params.trackers = {"http://theirs/announce", "http://ours/announce"};
    params.tracker_tiers = {2, 3};
    urls.add_keys(params);
    ASSERT_EQ(params.ti->trackers().size(), 1U);
    EXPECT_EQ(params.ti->trackers()[0].url, "http://ours/announce/1");
    EXPECT_THAT(params.trackers, testing::ElementsAre("http://ours/announce/1"));
    EXPECT_THAT(params.tracker_tiers, testing::ElementsAre(3));
}

TEST_F(TrackerUrlsTest, ReplacesAnEarlierKeyAndHidesBoth) {
    const std::string first = urls.with_key("http://ours/announce");
    version = 2;
    ASSERT_TRUE(keys->refresh(MemberKeys::Clock::now()));
    const std::string second = urls.with_key(first);
    EXPECT_EQ(second, "http://ours/announce/2");
    EXPECT_EQ(urls.without_key(second), "http://ours/announce");
    Event event = TrackerFailed{1, first, "refused"};
    urls.remove_key(event);
    EXPECT_EQ(std::get<TrackerFailed>(event).url, "http://ours/announce");
}

}  // namespace
}  // namespace shoal::client
