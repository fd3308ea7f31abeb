#include "client/session/dormant/tracker_exchange.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace shoal::client {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

InfoHash hash(char letter) {
    InfoHash hash;
    hash.fill(letter);
    return hash;
}

TEST(TrackerExchange, AnnouncesASeedThatWantsNobody) {
    const Announcing self{std::string("-SH0100-") + std::string(12, '\x01'), 0xBEEF, 6881};
    const std::string url =
        announce_url("http://t/announce", self, {hash('\xff'), 7, 8, AnnounceEvent::kStarted});
    EXPECT_THAT(url, StartsWith("http://t/announce?info_hash=%FF%FF"));
    EXPECT_THAT(url, HasSubstr("&peer_id=-SH0100-%01%01"));
    EXPECT_THAT(url, HasSubstr("&port=6881&uploaded=7&downloaded=8&left=0&compact=1&numwant=0&key=0000BEEF"));
    EXPECT_THAT(url, EndsWith("&event=started"));
    EXPECT_THAT(announce_url("http://t/a?key=x", self, {hash('a'), 0, 0, AnnounceEvent::kNone}),
                StartsWith("http://t/a?key=x&info_hash=aaaa"));
}

TEST(TrackerExchange, ReadsWhenToComeAgainAndWhoIsThere) {
    const TrackerAnswer answer =
        parse_tracker_answer("d8:completei3e10:incompletei2e8:intervali30e12:min intervali60e5:peers0:e");
    EXPECT_EQ(answer.why, "");
    EXPECT_EQ(answer.interval, 60);
    EXPECT_EQ(answer.seeds, 3);
    EXPECT_EQ(answer.leechers, 2);
    EXPECT_EQ(answer.downloads, -1);
    EXPECT_EQ(parse_tracker_answer("d14:failure reason4:gonee").why, "gone");
    for (const char* const other : {"", "<html>", "i7e", "le"})
        EXPECT_NE(parse_tracker_answer(other).why, "") << other;
}

TEST(TrackerExchange, AsksForSeveralTorrentsAtOnce) {
    EXPECT_EQ(
        scrape_url("http://t/announce?key=x", {hash('a'), hash('b')}),
        "http://t/scrape?key=x&info_hash=" + std::string(20, 'a') + "&info_hash=" + std::string(20, 'b'));
    EXPECT_EQ(scrape_url("http://t/announce/KEY", {hash('a')}), "")
        << "BEP 48 has a rule for the last part alone";
    EXPECT_EQ(scrape_url("http://t/x/announce", {hash('a')}),
              "http://t/x/scrape?info_hash=" + std::string(20, 'a'));
}

TEST(TrackerExchange, FindsThoseThatSomebodyDownloads) {
    const std::string counts = "d8:completei1e10:incompletei";
    const std::string body =
        "d5:filesd20:" + std::string(20, 'a') + counts + "0ee20:" + std::string(20, 'c') + counts + "2eeee";
    EXPECT_THAT(find_wanted(body, {hash('c'), hash('b'), hash('a')}), ElementsAre(0));
    EXPECT_THAT(find_wanted("no", {hash('c')}), IsEmpty());
    EXPECT_THAT(find_wanted("de", {hash('c')}), IsEmpty());
}

}  // namespace
}  // namespace shoal::client
