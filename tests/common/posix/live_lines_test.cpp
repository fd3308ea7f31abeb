#include "common/posix/live_lines.hpp"

#include <gtest/gtest.h>
#include <pty.h>

#include "common/posix/file_descriptor.hpp"

namespace shoal {
namespace {

/// What a terminal of ten columns receives while the frames are drawn.
std::string terminal_output(bool wanted, const std::vector<std::vector<std::string>>& frames) {
    const winsize size{24, 10, 0, 0};
    int reader = -1;
    int terminal = -1;
    EXPECT_EQ(::openpty(&reader, &terminal, nullptr, nullptr, &size), 0);
    const FileDescriptor controller(reader);
    const FileDescriptor saved(::dup(STDERR_FILENO));
    ::dup2(FileDescriptor(terminal).get(), STDERR_FILENO);
    {
        LiveLines lines(wanted);
        for (const auto& frame : frames) lines.draw(frame);
    }
    ::dup2(saved.get(), STDERR_FILENO);
    std::string text;
    for (char c = 0; ::read(controller.get(), &c, 1) == 1;) text += c;
    return text;
}

TEST(LiveLines, ReplaceThePreviousLinesAndAreErasedAtTheEnd) {
    EXPECT_EQ(terminal_output(true, {{"a", "b", "c"}, {"d"}}),
              "\ra\x1b[K\r\nb\x1b[K\r\nc\x1b[J"
              "\r\x1b[2Ad\x1b[J"
              "\r\x1b[J");
}

TEST(LiveLines, NeverWrap) {
    EXPECT_EQ(terminal_output(true, {{"0123456789"}}), "\r01234567…\x1b[J\r\x1b[J");
}

TEST(LiveLines, AreSilentUnlessWantedOnATerminal) {
    EXPECT_EQ(terminal_output(false, {{"a"}}), "");
    EXPECT_EQ(terminal_output(true, {}), "");
    testing::internal::CaptureStderr();
    LiveLines().draw("a");
    EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

TEST(ProgressBar, FillsItsCells) {
    EXPECT_EQ(progress_bar(0, 4), "[----]");
    EXPECT_EQ(progress_bar(0.5, 4), "[##--]");
    EXPECT_EQ(progress_bar(1, 4), "[####]");
    EXPECT_EQ(progress_bar(7, 4), "[####]");
    EXPECT_EQ(progress_bar(-1, 4), "[----]");
}

}  // namespace
}  // namespace shoal
