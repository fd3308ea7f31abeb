#include "client/session/dormant/announcer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "tests/client/channels/tracker_api/fake_requests.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

class AnnouncerTest : public ::testing::Test {
  protected:
    AnnouncerTest() { announcer_.listening({IpAddress::v4({10, 0, 0, 1}), 6881}); }

    static Announcer::Torrent torrent(char letter, TrackerList trackers, bool known = false) {
        Announcer::Torrent torrent;
        torrent.hashes.emplace_back().fill(letter);
        torrent.trackers = std::make_shared<const TrackerList>(std::move(trackers));
        torrent.known = known;
        return torrent;
    }
    /// To the request of that number, from 1 on.
    void answer(fetch::HttpRequests::Id request, const std::string& body, long status = 200) {
        fetch::HttpLoop::News news;
        news.id = request;
        news.over = true;
        news.body = body;
        news.head.status = status;
        announcer_.take(news, now_);
    }
    void after(std::chrono::seconds time) {
        now_ += time;
        announcer_.step(now_);
    }

    FakeRequests http_;
    Announcer::Clock::time_point now_{1h};
    Announcer announcer_{http_, {}, std::string(20, 'p'), 1};
};

TEST_F(AnnouncerTest, ComesAgainWhenTheTrackerWantsIt) {
    announcer_.add(7, torrent('a', {{"http://t/announce", 0}}), now_);
    EXPECT_THAT(http_.urls, IsEmpty());
    after(0s);
    ASSERT_THAT(http_.urls, ElementsAre(HasSubstr("event=started")));
    after(1s);
    EXPECT_THAT(http_.urls, SizeIs(1)) << "the answer is under way";
    answer(1, "d8:intervali30ee");
    after(29s);
    EXPECT_THAT(http_.urls, SizeIs(1));
    after(1s);
    ASSERT_THAT(http_.urls, SizeIs(2));
    EXPECT_THAT(http_.urls.back(), Not(HasSubstr("event")));
    EXPECT_THAT(announcer_.take_events(), IsEmpty());
}

TEST_F(AnnouncerTest, ComesAgainAfterADayWhereTheTrackerNamesCenturies) {
    announcer_.add(7, torrent('a', {{"http://t/announce", 0}}), now_);
    after(0s);
    answer(1, "d8:intervali9999999999ee");
    after(24h - 1s);
    EXPECT_THAT(http_.urls, SizeIs(1));
    after(1s);
    EXPECT_THAT(http_.urls, SizeIs(2));
}

TEST_F(AnnouncerTest, SaysGoodbyeOnlyWhereSomebodyKnowsIt) {
    announcer_.add(1, torrent('a', {{"http://t/announce", 0}}, true), now_);
    announcer_.add(2, torrent('b', {{"http://t/announce", 0}}, true), now_);
    announcer_.add(3, torrent('c', {{"http://t/announce", 0}}, false), now_);
    announcer_.remove(1, true);
    announcer_.remove(2, false);
    announcer_.remove(3, true);
    EXPECT_TRUE(announcer_.has_stops());
    after(0s);
    EXPECT_THAT(http_.urls, ElementsAre(HasSubstr("event=stopped")));
    answer(1, "de");
    EXPECT_FALSE(announcer_.has_stops());
}

TEST_F(AnnouncerTest, AnnouncesToEveryTierAtItsOwnInterval) {
    announcer_.add(7, torrent('a', {{"http://one/announce", 0}, {"http://two/announce", 1}}), now_);
    after(0s);
    ASSERT_THAT(http_.urls, ElementsAre(StartsWith("http://one/"), StartsWith("http://two/")));
    answer(1, "d8:intervali1800ee");
    answer(2, "d8:intervali30ee");
    after(30s);
    ASSERT_THAT(http_.urls, SizeIs(3));
    EXPECT_THAT(http_.urls.back(), StartsWith("http://two/"));
}

TEST_F(AnnouncerTest, ReportsAFailureOnlyWhenAllTrackersFail) {
    announcer_.add(7, torrent('a', {{"http://one/announce", 0}, {"http://two/announce", 1}}), now_);
    after(0s);
    answer(1, "", 503);
    EXPECT_THAT(announcer_.take_events(), IsEmpty());
    EXPECT_THAT(announcer_.trackers(7, now_).front().why, HasSubstr("HTTP"));
    answer(2, "", 503);
    const std::vector<Event> failed = announcer_.take_events();
    ASSERT_THAT(failed, SizeIs(1));
    EXPECT_EQ(std::get<TrackerFailed>(failed.front()).torrent, 7u);
    after(5s);
    ASSERT_THAT(http_.urls, SizeIs(4));
    answer(3, "d8:intervali1800ee");
    const std::vector<Event> answered = announcer_.take_events();
    ASSERT_THAT(answered, SizeIs(1));
    EXPECT_EQ(std::get<TrackerAnswered>(answered.front()).url, "http://one/announce");
}

TEST_F(AnnouncerTest, ASilentTrackerDoesNotDelayTheAnnouncesToAnother) {
    for (TorrentId id = 1; id <= Announcer::kAtOnce + 1; ++id)
        announcer_.add(id, torrent('a', {{"http://live/announce", 0}, {"http://silent/announce", 1}}), now_);
    after(0s);
    ASSERT_THAT(http_.urls, SizeIs(2 * Announcer::kAtOnce));
    ASSERT_THAT(http_.urls.front(), StartsWith("http://live/"));
    answer(1, "d8:intervali1800ee");
    after(1s);
    ASSERT_THAT(http_.urls, SizeIs(2 * Announcer::kAtOnce + 1));
    EXPECT_THAT(http_.urls.back(), StartsWith("http://live/"));
}

TEST_F(AnnouncerTest, DoesNotWaitAtTheEndForATrackerThatNeverAnswered) {
    announcer_.add(7, torrent('a', {{"http://live/announce", 0}, {"http://silent/announce", 1}}), now_);
    after(0s);
    answer(1, "d8:intervali1800ee");
    announcer_.remove(7, true);
    after(0s);
    ASSERT_THAT(http_.urls, SizeIs(3));
    answer(3, "de");
    EXPECT_FALSE(announcer_.has_stops());
}

TEST_F(AnnouncerTest, TellsWhatSomebodyDownloads) {
    announcer_.add(7, torrent('a', {{"http://t/announce", 0}}), now_);
    announcer_.add(8, torrent('b', {{"http://t/announce", 0}}), now_);
    after(0s);
    answer(1, "d10:incompletei1e8:intervali1800ee");
    answer(2, "d10:incompletei0e8:intervali1800ee");
    EXPECT_THAT(announcer_.take_wanted(), SizeIs(1));
    announcer_.find_wanted();
    ASSERT_THAT(http_.urls, SizeIs(3));
    EXPECT_THAT(http_.urls.back(), StartsWith("http://t/scrape?info_hash="));
    answer(3, "d5:filesd20:" + std::string(20, 'b') + "d10:incompletei1eeee");
    EXPECT_THAT(announcer_.take_wanted(), ElementsAre(8));
}

TEST_F(AnnouncerTest, TellsATrackerWithANameOfBothKindsOfAddresses) {
    announcer_.listening({*IpAddress::parse("fe80::1"), 6881});
    announcer_.add(7, torrent('a', {{"http://t/announce", 0}}), now_);
    after(0s);
    EXPECT_THAT(http_.urls, SizeIs(1)) << "the second leads to the next host";
    announcer_.listening({*IpAddress::parse("2001:db8::1"), 6881});
    announcer_.add(8, torrent('b', {{"http://10.0.0.9:6969/announce", 0}}), now_);
    after(0s);
    EXPECT_THAT(http_.urls, SizeIs(2)) << "it has one address";
    announcer_.add(9, torrent('c', {{"http://t/announce", 0}}), now_);
    after(0s);
    EXPECT_THAT(http_.urls, SizeIs(4));
}

TEST_F(AnnouncerTest, GivesUpAUdpTrackerThatIsSilent) {
    announcer_.add(7, torrent('a', {{"udp://127.0.0.1:9/announce", 0}}), now_);
    after(0s);
    EXPECT_THAT(announcer_.take_events(), IsEmpty());
    after(31s);
    const std::vector<Event> failed = announcer_.take_events();
    ASSERT_THAT(failed, SizeIs(1));
    EXPECT_EQ(std::get<TrackerFailed>(failed.front()).url, "udp://127.0.0.1:9/announce");
    EXPECT_THAT(http_.urls, IsEmpty());
}

TEST_F(AnnouncerTest, HasNoMoreThanSomeRequestsUnderWay) {
    for (TorrentId id = 1; id <= Announcer::kAtOnce + 1; ++id)
        announcer_.add(id, torrent('a', {{"http://t/announce", 0}}), now_);
    after(0s);
    EXPECT_THAT(http_.urls, SizeIs(Announcer::kAtOnce));
    answer(1, "d8:intervali1800ee");
    after(1s);
    EXPECT_THAT(http_.urls, SizeIs(Announcer::kAtOnce + 1));
}

}  // namespace
}  // namespace shoal::client
