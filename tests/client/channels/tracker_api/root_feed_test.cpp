#include "client/channels/tracker_api/root_feed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "channel/root.hpp"
#include "tests/client/channels/tracker_api/fake_requests.hpp"

namespace shoal::client {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class RootFeedTest : public testing::Test {
  protected:
    std::optional<std::string> answer(const std::string& body, long status = 200, std::int64_t known = 1) {
        fetch::HttpLoop::News news;
        news.id = http.urls.size();
        news.body = body;
        news.over = true;
        news.head.status = status;
        EXPECT_TRUE(feed.owns(news.id));
        return feed.take(news, known, now);
    }

    FakeRequests http;
    RootFeed feed{http, "http://t/c"};
    RootFeed::Time now{std::chrono::hours(1)};
};

TEST_F(RootFeedTest, AsksForEachRootAfterTheOneBefore) {
    feed.look(2, 2, now);
    EXPECT_TRUE(http.urls.empty()) << "it is known";
    feed.look(4, 2, now);
    feed.look(4, 2, now);
    EXPECT_EQ(answer("three"), "three");
    feed.go_on(3, now);
    EXPECT_EQ(answer("four"), "four");
    feed.go_on(4, now);
    EXPECT_THAT(http.urls, ElementsAre("http://t/c?part=root&version=3", "http://t/c?part=root&version=4"));
}

TEST_F(RootFeedTest, GoesOnWhereAnotherTrackerWasQuicker) {
    feed.look(5, 1, now);
    EXPECT_EQ(answer("two", 200, 3), std::nullopt);
    EXPECT_EQ(http.urls.back(), "http://t/c?part=root&version=4");
}

TEST_F(RootFeedTest, LeavesATrackerInPeaceThatDoesNotHaveIt) {
    feed.look(9, 1, now);
    EXPECT_EQ(answer("{}", 404), std::nullopt);
    EXPECT_THAT(feed.trouble(), HasSubstr("cannot reach the channel's root 9 from the trusted one"));
    feed.look(9, 1, now + seconds(59));
    EXPECT_EQ(http.urls.size(), 1u);
    now += seconds(60);
    feed.look(9, 1, now);
    EXPECT_EQ(answer("another"), "another");
    feed.refuse(now);
    feed.look(9, 1, now + seconds(59));
    EXPECT_EQ(http.urls.size(), 2u);
    feed.look(9, 9, now);
    EXPECT_EQ(feed.trouble(), "") << "another tracker had it";
}

TEST_F(RootFeedTest, RestsWhereRootsDoNotEnd) {
    std::int64_t known = 1;
    feed.look(INT64_MAX, known, now);
    for (std::size_t i = 0; i < channel::kMostEarlierRoots; ++i) {
        ASSERT_TRUE(answer("a root"));
        feed.go_on(++known, now);
    }
    EXPECT_EQ(http.urls.size(), channel::kMostEarlierRoots);
    feed.look(INT64_MAX, known, now + seconds(60));
    EXPECT_EQ(http.urls.size(), channel::kMostEarlierRoots + 1);
}

}  // namespace
}  // namespace shoal::client
