#include "client/output/report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace shoal::client {
namespace {

std::string printed_by(bool as_json, bool quiet, const std::function<void(Report&)>& use) {
    Report report(as_json, quiet);
    testing::internal::CaptureStdout();
    use(report);
    return testing::internal::GetCapturedStdout();
}

TEST(Report, PrintsAFinishedDownloadAsTextAsJsonOrNotAtAll) {
    const auto done = [](Report& report) {
        report.done({"a", "ff"}, {"/srv/a", 4000, std::chrono::seconds(2), 3000, false});
    };
    EXPECT_EQ(printed_by(false, false, done), "/srv/a: 3.91 KiB verified, in 2.0s (1.5 kB/s)\n");
    EXPECT_EQ(printed_by(true, false, done),
              R"({"event":"done","name":"a","info_hash":"ff","path":"/srv/a","bytes":4000,)"
              R"("downloaded":3000,"elapsed":2.0,"rate":1500,"already_complete":false,"networks":[]})"
              "\n");
    EXPECT_EQ(printed_by(false, true, done), "");
}

TEST(Report, SaysThatAReleaseWithoutAHeadWaitsForARollout) {
    const auto offered = [](Report& report) {
        report.published({"a", "ff"},
                         {Published::Outcome::kThere, "cam", 7, 4000, std::nullopt, std::nullopt, true});
    };
    EXPECT_EQ(printed_by(false, false, offered),
              "already published: cam release 7\nto deploy it, run 'shoal rollout cam 7' with a head key\n");
    EXPECT_EQ(printed_by(true, false, offered),
              R"({"event":"published_already","name":"a","info_hash":"ff","channel":"cam",)"
              R"("release":7,"sequence":null,"snapshot":true,"waits":false})"
              "\n");
}

TEST(Report, WritesValidJsonForANameThatIsNotUtf8) {
    const auto failed = [](Report& report) {
        report.failed({"a\xff", ""}, Error(ExitCode::kMismatch, "x", "y"));
    };
    EXPECT_EQ(printed_by(true, true, failed),
              "{\"event\":\"error\",\"name\":\"a\uFFFD\",\"code\":6,\"message\":\"x: y\"}\n");
}

TEST(WorkMeter, LeavesOutWhatWasDoneBeforeAndBeginsAgainWithOtherWork) {
    using std::chrono::seconds;
    const RateMeter::TimePoint start{std::chrono::hours(1)};
    WorkMeter meter;
    meter.update(0, 1000, start);
    meter.update(800, 1000, start + seconds(1));
    EXPECT_EQ(meter.time_left(), std::nullopt);
    meter.update(820, 1000, start + seconds(3));
    EXPECT_EQ(meter.time_left(), seconds(18));
    meter.update(900, 5000, start + seconds(4));
    EXPECT_EQ(meter.time_left(), std::nullopt);
}

}  // namespace
}  // namespace shoal::client
