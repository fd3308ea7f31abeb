#include "common/posix/stop_signal.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <thread>

#include "common/posix/reload_signal.hpp"

namespace shoal {
namespace {

[[noreturn]] void signal_after_the_command(int times, std::chrono::seconds pause = {}) {
    { const StopSignal stop; }
    for (int n = 0; n < times; ++n) {
        std::raise(SIGTERM);
        std::this_thread::sleep_for(pause);
    }
    std::_Exit(0);
}

TEST(StopSignalDeathTest, LeavesAProgramThatIsEndingItsExitCode) {
    EXPECT_EXIT(signal_after_the_command(1), testing::ExitedWithCode(0), "");
}

TEST(StopSignalDeathTest, StillEndsItAtTheSecondSignal) {
    EXPECT_EXIT(signal_after_the_command(2, std::chrono::seconds(1)), testing::KilledBySignal(SIGTERM), "");
}

TEST(StopSignalDeathTest, TakesSignalsThatArriveTogetherForOneRequest) {
    EXPECT_EXIT(signal_after_the_command(2), testing::ExitedWithCode(0), "");
}

constexpr int kStopRequested = 7;

[[noreturn]] void hang_up_twice(void (*inherited)(int)) {
    std::signal(SIGHUP, inherited);
    const StopSignal stop;
    std::raise(SIGHUP);
    std::raise(SIGHUP);
    std::_Exit(stop.requested() ? kStopRequested : 0);
}

TEST(StopSignalDeathTest, StopsCleanlyAfterAnyNumberOfHangUps) {
    EXPECT_EXIT(hang_up_twice(SIG_DFL), testing::ExitedWithCode(kStopRequested), "");
}

TEST(StopSignalDeathTest, LeavesAHangUpIgnoredUnderNohup) {
    EXPECT_EXIT(hang_up_twice(SIG_IGN), testing::ExitedWithCode(0), "");
}

[[noreturn]] void hang_up_during_and_after_reloading() {
    std::signal(SIGHUP, SIG_DFL);
    const StopSignal stop;
    {
        ReloadSignal reload;
        std::raise(SIGHUP);
        if (!reload.take() || stop.requested()) std::_Exit(1);
    }
    std::raise(SIGHUP);
    std::_Exit(stop.requested() ? kStopRequested : 0);
}

TEST(StopSignalDeathTest, LeavesAHangUpToAProgramWhileItReloads) {
    EXPECT_EXIT(hang_up_during_and_after_reloading(), testing::ExitedWithCode(kStopRequested), "");
}

}  // namespace
}  // namespace shoal
