#include "client/output/fleet_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

namespace shoal::client {
namespace {

/// A host for each code; kDone stands for one that answered.
ExitCode exit_code_of_fleet(const std::vector<ExitCode>& codes) {
    remote::FleetReplies fleet;
    for (const ExitCode code : codes) {
        auto& reply = fleet.emplace_back();
        if (code != ExitCode::kDone) reply.error = Error(code, "host", "failed");
    }
    try {
        finish_fleet(fleet);
        return ExitCode::kDone;
    } catch (const Error& error) {
        return error.code();
    }
}

TEST(FleetReport, EndsWithTheCodeThatAllFailedHostsShare) {
    EXPECT_EQ(exit_code_of_fleet({ExitCode::kDone, ExitCode::kDone}), ExitCode::kDone);
    EXPECT_EQ(exit_code_of_fleet({ExitCode::kNoPeer, ExitCode::kDone, ExitCode::kNoPeer}), ExitCode::kNoPeer);
    EXPECT_EQ(exit_code_of_fleet({ExitCode::kNoPeer, ExitCode::kUsage, ExitCode::kUsage}), ExitCode::kFailed);
}

TEST(FleetReport, ShowsSitesOnlyIfOneIsKnown) {
    remote::FleetReplies fleet{{"node1", "", std::nullopt, Error(ExitCode::kNoPeer, "node1", "away")}};
    testing::internal::CaptureStdout();
    show_fleet_results(fleet);
    fleet.front().site = "hall";
    show_fleet_results(fleet);
    EXPECT_EQ(testing::internal::GetCapturedStdout(),
              "HOST   RESULT       TORRENTS\nnode1  unreachable  -\n"
              "HOST   SITE  RESULT       TORRENTS\nnode1  hall  unreachable  -\n");
}

}  // namespace
}  // namespace shoal::client
