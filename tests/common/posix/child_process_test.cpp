#include "common/posix/child_process.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>
#include <system_error>

#include "common/posix/file_io.hpp"

namespace shoal {
namespace {

class ChildProcessTest : public testing::Test {
  protected:
    using Streams = ChildProcess::Streams;
    using Isolation = ChildProcess::Isolation;

    void start(const std::string& script, Streams streams = Streams::kPipes,
               Isolation isolation = Isolation::kGroup) {
        child.emplace(std::vector<std::string>{"sh", "-c", script}, streams, isolation);
        child->add_to(poller);
    }
    bool wait_for_work() { return !poller.ready(std::chrono::minutes(3)).empty(); }
    pid_t read_pid() {
        std::string text;
        while (text.empty() && wait_for_work()) text = child->read_output();
        return std::stoi(text);
    }

    Poller poller;
    std::optional<ChildProcess> child;
};

TEST_F(ChildProcessTest, HasAPipeForEachStream) {
    start("cat; echo error >&2; exit 7");
    EXPECT_FALSE(child->has_exited());
    EXPECT_EQ(child->read_output(), "");
    ASSERT_EQ(write_all(child->input().get(), "input"), 0);
    child->input().close();
    EXPECT_EQ(child->wait(), 7);
    EXPECT_EQ(child->wait(), 7);
    EXPECT_EQ(child->read_output(), "input");
    EXPECT_EQ(child->read_errors(), "error\n");
    child->close();
    EXPECT_TRUE(poller.ready().empty());
}

TEST_F(ChildProcessTest, MergesOutputAndInheritsNoDescriptor) {
    const FileDescriptor ours(::fcntl(poller.file_descriptor(), F_DUPFD, 50));
    start("cat; echo a; echo b >&2; test -e /proc/$$/fd/" + std::to_string(ours.get()),
          Streams::kMergedOutput);
    EXPECT_EQ(child->wait(), 1);
    EXPECT_EQ(child->read_output(), "a\nb\n");
}

TEST_F(ChildProcessTest, ReplacesTheEnvironment) {
    ChildProcess env({"env"}, Streams::kPipes, Isolation::kNone, std::vector<std::string>{"A=b"});
    EXPECT_EQ(env.wait(), 0);
    EXPECT_EQ(env.read_output(), "A=b\n");
}

TEST_F(ChildProcessTest, ThrowsForAMissingProgram) {
    EXPECT_THROW(ChildProcess({"/no/such/program"}, Streams::kPipes, Isolation::kNone), std::system_error);
}

TEST_F(ChildProcessTest, IsNotAffectedByIgnoredSignals) {
    const auto before = std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGCHLD, SIG_IGN);
    start("kill -PIPE $$", Streams::kInherited, Isolation::kNone);
    std::signal(SIGPIPE, before);
    EXPECT_EQ(child->wait(), 128 + SIGPIPE);
}

TEST_F(ChildProcessTest, SignalsItsGroupAfterItsExit) {
    start("exec 3<&0; sleep 600 <&3 &");
    while (!child->has_exited()) ASSERT_TRUE(wait_for_work());
    Poller input_readers;  // a pipe reports an error when its last reader has gone
    input_readers.add(child->input().get());
    EXPECT_TRUE(input_readers.ready().empty());
    child->signal(SIGKILL);
    EXPECT_FALSE(input_readers.ready(std::chrono::minutes(3)).empty());
    EXPECT_EQ(child->wait(), 0);
}

TEST_F(ChildProcessTest, IsKilledWithItsOwnerIfIsolated) {
    for (const Isolation isolation : {Isolation::kGroup, Isolation::kSession}) {
        start("echo $$; exec sleep 600", Streams::kPipes, isolation);
        const pid_t pid = read_pid();
        EXPECT_EQ(::getpgid(pid), pid);
        EXPECT_EQ(::getsid(pid) == pid, isolation == Isolation::kSession);
        child.reset();
        EXPECT_EQ(::waitpid(pid, nullptr, WNOHANG), -1);
    }
}

TEST_F(ChildProcessTest, OutlivesItsOwnerOtherwise) {
    start("echo $$; read line; exit 7", Streams::kPipes, Isolation::kNone);
    const pid_t pid = read_pid();
    EXPECT_EQ(::getpgid(pid), ::getpgrp());
    child.reset();
    int status = 0;
    ASSERT_EQ(::waitpid(pid, &status, 0), pid);
    EXPECT_EQ(WEXITSTATUS(status), 7);
}

}  // namespace
}  // namespace shoal
