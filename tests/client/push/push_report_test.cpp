#include "client/push/origin/push_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::client::push {
namespace {

using testing::HasSubstr;

class PushProgressTest : public testing::Test {
  protected:
    /// Returns what the report prints so many seconds after its start.
    std::string printed_at(int second, std::optional<double> hashed = std::nullopt) {
        testing::internal::CaptureStdout();
        report_.progress(hosts_, hashed, start_ + std::chrono::seconds(second));
        return testing::internal::GetCapturedStdout();
    }

    std::string printed_for_check(int second, std::uint64_t bytes_done, std::uint64_t bytes_to_check) {
        Progress progress;
        progress.bytes_done = bytes_done;
        progress.bytes_to_check = bytes_to_check;
        hosts_.front().update(progress, start_ + std::chrono::seconds(second));
        return printed_at(second);
    }

    const Clock::time_point start_{std::chrono::hours(1)};
    ContentFacts content_;
    std::vector<HostStatus> hosts_{HostStatus{"gpu1"}};
    PushReport report_{{.json = true}, content_, start_};
};

TEST_F(PushProgressTest, ShowsHowFarTheOriginHasHashed) {
    EXPECT_THAT(printed_at(1, 0.25), HasSubstr(R"("hashing":{"percent":25.0,"eta":null})"));
    EXPECT_THAT(printed_at(3, 0.5), HasSubstr(R"("hashing":{"percent":50.0,"eta":4.0})"));
    EXPECT_THAT(printed_at(5), HasSubstr(R"("hashing":null)"));
}

TEST_F(PushProgressTest, ShowsHowFarAHostHasChecked) {
    EXPECT_THAT(printed_for_check(1, 250, 1000), HasSubstr(R"("checking":{"percent":25.0,"eta":null})"));
    EXPECT_THAT(printed_for_check(3, 500, 1000), HasSubstr(R"("checking":{"percent":50.0,"eta":4.0})"));
}

TEST_F(PushProgressTest, ShowsNoPercentageForAHostThatReportsNoTotal) {
    EXPECT_THAT(printed_for_check(1, 250, 0), HasSubstr(R"("checking":null)"));
}

}  // namespace
}  // namespace shoal::client::push
