#include "common/posix/run_program.hpp"

#include <gtest/gtest.h>

#include <csignal>

namespace shoal {
namespace {

constexpr int kKilledExitCode = 128 + SIGKILL;

TEST(RunProgram, ReturnsBothStreamsAndTheExitCode) {
    const ProgramResult result = run_program(
        {"sh", "-c", "read line || echo $WORD; echo error >&2; exit 7"}, 100, [] { return false; },
        std::vector<std::string>{"WORD=output"});
    EXPECT_EQ(result.exit_code, 7);
    EXPECT_EQ(result.output, "output\n");
    EXPECT_EQ(result.errors, "error\n");
}

TEST(RunProgram, KillsAProgramThatPrintsTooMuch) {
    for (const char* script : {"exec yes", "exec yes >&2"})
        EXPECT_EQ(run_program({"sh", "-c", script}, 100, [] { return false; }).exit_code, kKilledExitCode);
}

TEST(RunProgram, KillsAProgramWhenStopped) {
    EXPECT_EQ(run_program({"sleep", "600"}, 100, [] { return true; }).exit_code, kKilledExitCode);
}

}  // namespace
}  // namespace shoal
