#include "tracker/channels/report_table.hpp"

#include <gtest/gtest.h>

#include "common/base/error.hpp"
#include "tests/tracker/channels/followers.hpp"

namespace shoal::tracker {
namespace {

using Followers = ReportTable<FollowerReport>;

TEST(ReportTable, KnowsWhatEachHostSaidLast) {
    Followers table(2);
    FollowerReport host = follower("1", "fetching");
    EXPECT_TRUE(table.report(host));
    Changes changes;
    table.take_changes(changes);
    EXPECT_EQ(changes.reports.size(), 1u);
    changes.clear();
    host.seen_at = 200;
    table.report(host);
    table.take_changes(changes);
    EXPECT_EQ(changes.reports.size(), 1u) << "other trackers must learn that it is still there";
    EXPECT_EQ(table.of(kName).front().since, 100);
    host.state = "healthy";
    table.report(host);
    EXPECT_EQ(table.of(kName).front().since, 200);
    host.host = "2";
    EXPECT_TRUE(table.report(host));
    host.host = "3";
    EXPECT_FALSE(table.report(host)) << "whoever sends reports cannot fill the memory";
    EXPECT_EQ(table.of(kName).size(), 2u);
    table.expire(200 + 7 * 24 * 3600);
    EXPECT_TRUE(table.of(kName).empty());
    table.take_changes(changes);
    EXPECT_EQ(changes.removed_reports.size(), 2u);
}

FollowerReport report_of(const std::string& id, const std::string& name, const std::string& place) {
    FollowerReport report = follower(id);
    report.name = name;
    report.place = place;
    return report;
}

std::string listed_ids(const Followers& table) {
    std::string ids;
    for (const FollowerReport& host : table.of(kName)) ids += host.host;
    return ids;
}

TEST(ReportTable, HoldsTheDocumentedNumberOfHosts) {
    Followers table;
    FollowerReport host = report_of("1", "node", "");
    for (int count = 1; count <= 200'001; ++count) {
        host.channel = std::to_string(count);
        ASSERT_EQ(table.report(host), count <= 200'000);
    }
}

TEST(ReportTable, ANewIdReplacesOnlyTheHostWithTheSameNameAndPlace) {
    Followers table;
    table.report(report_of("a", "node1", "10.0.0.1 srv"));
    table.report(report_of("b", "node1", "10.0.0.1 data"));
    table.report(report_of("c", "node1", "10.0.0.2 srv"));
    table.report(report_of("d", "node1", ""));
    table.report(report_of("e", "node1", ""));
    table.report(report_of("f", "node2", "10.0.0.1 srv"));
    EXPECT_EQ(listed_ids(table), "abcdef");
    table.report(report_of("g", "node1", "10.0.0.1 srv"));
    table.report(report_of("h", "node1", "10.0.0.1 srv"));
    EXPECT_EQ(listed_ids(table), "bcdehf");
    EXPECT_EQ(table.of(kName).size(), 6U);
}

TEST(ReportTable, ACloneThatReturnsToItsOldIdReplacesItsTemporaryOne) {
    Followers table;
    table.report(report_of("a", "node1", "10.0.0.1 srv"));
    table.report(report_of("a", "node1", "10.0.0.2 srv"));
    table.report(report_of("b", "node1", "10.0.0.1 srv"));
    table.report(report_of("a", "node1", "10.0.0.1 srv"));
    table.report(report_of("c", "node1", "10.0.0.2 srv"));
    EXPECT_EQ(listed_ids(table), "ac");
}

TEST(ReportTable, HostsThatLookAlikeAndKeepReportingAreAllListed) {
    Followers table;
    for (const char* const id : {"a", "b", "a", "b", "c", "a"})
        table.report(report_of(id, "localhost", "10.0.0.1 srv"));
    EXPECT_EQ(listed_ids(table), "abc");
}

TEST(ReportTable, AReplacedHostStaysHiddenAfterARestartAndAtOtherTrackers) {
    Followers table;
    Followers restarted;
    Followers other;
    other.report(report_of("a", "node1", "10.0.0.1 srv"));
    table.restore({"follower", kName, "a", write_report(report_of("a", "node1", "10.0.0.1 srv"))});
    table.report(report_of("b", "node1", "10.0.0.1 srv"));
    Changes changes;
    table.take_changes(changes);
    for (const ReportRecord& record : changes.reports) {
        restarted.restore(record);
        other.merge(record);
    }
    EXPECT_EQ(listed_ids(restarted), "b");
    EXPECT_EQ(listed_ids(other), "b");
    restarted.report(report_of("a", "node1", "10.0.0.1 srv"));
    EXPECT_EQ(listed_ids(restarted), "ab");
}

TEST(ReportTable, ANewIdReplacesTheOnlyHostOfItsNameIfThatIsSilent) {
    Followers table;
    table.report(report_of("a", "node1", ""));
    table.report(report_of("b", "twin", "10.0.0.1 srv"));
    table.report(report_of("c", "twin", "10.0.0.2 srv"));
    for (FollowerReport later :
         {report_of("d", "node1", "10.0.0.9 srv"), report_of("e", "twin", "10.0.0.9 srv")}) {
        later.seen_at += 3 * channel::kMaxReportInterval;
        table.report(later);
    }
    EXPECT_EQ(listed_ids(table), "dbce");
}

TEST(ReportTable, StoresAllOfAReportButItsInstance) {
    FollowerReport host = report_of("a", "node1", "10.0.0.1 srv");
    host.labels = {"canary"};
    host.percent = 0;
    host.seconds = {1.5, 0, std::nullopt};
    host.since = host.seen_at;
    host.instance = "run";
    Followers table;
    table.report(host);
    Changes changes;
    table.take_changes(changes);
    ReportRecord record = changes.reports.at(0);
    record.json.insert(1, R"("of_a_later_version":[1],)");
    Followers restarted;
    restarted.restore(record);
    host.instance.clear();
    EXPECT_EQ(restarted.find(kName, "a"), host);
    record.json = R"({"host":"a"})";
    EXPECT_THROW(restarted.merge(record), Error);
}

}  // namespace
}  // namespace shoal::tracker
