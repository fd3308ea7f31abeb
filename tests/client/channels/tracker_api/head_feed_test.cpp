#include "client/channels/tracker_api/head_feed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/client/channels/tracker_api/fake_requests.hpp"

namespace shoal::client {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

const std::string kEvent = "event: head\ndata: {\"sequence\":1,\"head\":\"aGVhZA==\",\"root_version\":2}\n\n";

class HeadFeedTest : public testing::Test {
  protected:
    std::vector<std::string> say(const std::string& body, bool over = false, long status = 200) {
        fetch::HttpLoop::News news;
        news.id = http.urls.size();
        news.body = body;
        news.over = over;
        news.head.status = status;
        std::vector<std::string> heads;
        for (const HeadNews& one : feed.take(news, now)) heads.push_back(one.head);
        return heads;
    }
    void wait(seconds time) {
        now += time;
        feed.tick(now);
    }

    FakeRequests http;
    HeadFeed feed{http, "http://t/c", [] { return 1.0; }};
    HeadFeed::Time now{};
};

TEST(HeadEvents, TakesBytesInAnyPieces) {
    HeadEvents events;
    std::size_t heard = 0;
    for (const char byte : "event: fleet\ndata: {}\n\n" + kEvent + kEvent)
        heard += events.take({&byte, 1}).size();
    EXPECT_EQ(heard, 2u);
    const auto news = events.take(kEvent);
    ASSERT_EQ(news.size(), 1u);
    EXPECT_EQ(news.front().head, "head");
    EXPECT_EQ(news.front().root_version, 2);
    EXPECT_THAT(events.take("event: head\ndata: [1\n\nevent: head\ndata: {\"head\":\"?\"}\n\n"), IsEmpty());
}

TEST_F(HeadFeedTest, SaysWhatToDoAboutARetiredSecret) {
    wait(seconds(0));
    say("", true, 401);
    EXPECT_THAT(feed.trouble(), testing::StartsWith("copy the current fleet file"));
}

TEST_F(HeadFeedTest, ListensAndComesBackWhereTheConnectionBreaks) {
    wait(seconds(0));
    EXPECT_THAT(http.urls, ElementsAre("http://t/c?events"));
    EXPECT_THAT(say(kEvent), ElementsAre("head"));
    say("", true);
    wait(seconds(0));
    EXPECT_EQ(http.urls.size(), 1u) << "not at once";
    wait(seconds(1));
    EXPECT_EQ(http.urls.size(), 2u);
}

TEST_F(HeadFeedTest, LeavesATrackerThatDoesNotAnswerInPeace) {
    wait(seconds(0));
    for (int i = 0; i < 8; ++i) {
        say("", true, 500);
        wait(seconds(60));
    }
    EXPECT_EQ(feed.trouble(), "http://t/c answers ");
    say("", true, 500);
    wait(seconds(59));
    EXPECT_EQ(http.urls.size(), 9u);
    wait(seconds(1));
    say(kEvent);
    EXPECT_EQ(feed.trouble(), "");
}

TEST_F(HeadFeedTest, AsksWhereNoEventComesThrough) {
    wait(seconds(0));
    wait(seconds(50));
    EXPECT_THAT(http.cancelled, ElementsAre(1));
    wait(seconds(60));
    EXPECT_EQ(http.urls.back(), "http://t/c?events=once");
    EXPECT_THAT(say(kEvent, true), ElementsAre("head"));
    EXPECT_EQ(feed.trouble(), "");
    for (int i = 0; i < 30; ++i) {
        wait(seconds(20));
        say(kEvent, true);
    }
    EXPECT_EQ(http.urls.back(), "http://t/c?events") << "it may be better by now";
}

}  // namespace
}  // namespace shoal::client
