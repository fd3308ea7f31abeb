#include "client/channels/publish/watch_warnings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>
#include <vector>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class WatchWarningsTest : public testing::Test {
  protected:
    std::vector<std::string> shown;
    bool stopping = false;
    WatchWarnings warnings{[this](const std::string& text) { shown.push_back(text); },
                           [this] { return stopping; }};
};

TEST_F(WatchWarningsTest, ShowsEachTextOnceAnHour) {
    const WatchWarnings::Clock::time_point start;
    warnings("a", start);
    warnings("b", start + 30min);
    warnings("a", start + 59min);
    warnings("a", start + 60min);
    warnings("b", start + 61min);
    EXPECT_THAT(shown, testing::ElementsAre("a", "b", "a"));
}

TEST_F(WatchWarningsTest, ReturnsEveryFailureButShowsNoneDuringAStop) {
    EXPECT_EQ(warnings.attempt([] {}), "");
    EXPECT_EQ(warnings.attempt([] { throw std::runtime_error("a"); }), "a");
    EXPECT_EQ(warnings.attempt([] { throw std::runtime_error("a"); }), "a");
    stopping = true;
    EXPECT_EQ(warnings.attempt([] { throw std::runtime_error("b"); }), "b");
    EXPECT_THAT(shown, testing::ElementsAre("a (will retry)"));
}

TEST_F(WatchWarningsTest, PassesOnlyUsageErrorsOn) {
    EXPECT_NE(warnings.attempt([] { throw Error(ExitCode::kNoPeer, "tracker", "unreachable"); }), "");
    EXPECT_THROW(warnings.attempt([] { throw Error(ExitCode::kUsage, "--listen", "in use"); }), Error);
}

}  // namespace
}  // namespace shoal::client
