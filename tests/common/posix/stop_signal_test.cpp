#include "common/posix/stop_signal.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>

namespace shoal {
namespace {

[[noreturn]] void signal_after_the_command(int times) {
    { const StopSignal stop; }
    for (int n = 0; n < times; ++n) std::raise(SIGTERM);
    std::_Exit(0);
}

TEST(StopSignalDeathTest, LeavesAProgramThatIsEndingItsExitCode) {
    EXPECT_EXIT(signal_after_the_command(1), testing::ExitedWithCode(0), "");
}

TEST(StopSignalDeathTest, StillEndsItAtTheSecondSignal) {
    EXPECT_EXIT(signal_after_the_command(2), testing::KilledBySignal(SIGTERM), "");
}

}  // namespace
}  // namespace shoal
