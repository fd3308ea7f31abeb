#pragma once

#include <sys/types.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/poller.hpp"

namespace shoal {

/// The null-terminated array that exec takes.
std::vector<char*> pointers_to(std::vector<std::string>& words);

/// A running program, which inherits no descriptor but its standard streams. Its pipes never block.
class ChildProcess {
  public:
    enum class Streams {
        kInherited,
        kMergedOutput,  ///< no input, and standard error goes to read_output() too
        kPipes
    };
    /// An isolated child has a process group or session of its own, so Ctrl-C does not reach it.
    enum class Isolation { kNone, kGroup, kSession };

    /// Searches PATH for the program. Throws std::system_error if it cannot be started.
    /// @param environment  "NAME=VALUE" entries that replace those of this process
    ChildProcess(std::vector<std::string> command, Streams streams, Isolation isolation,
                 std::optional<std::vector<std::string>> environment = {});
    ChildProcess(const ChildProcess&) = delete;
    ChildProcess& operator=(const ChildProcess&) = delete;
    /// Kills the group of an isolated child that was not waited for. Any other child keeps running.
    ~ChildProcess();

    /// Makes the poller report `owner` for output, for room in the input pipe and for the exit.
    void add_to(Poller& poller, std::size_t owner = 0) const;
    /// False before Linux 5.3, where has_exited() must be polled.
    [[nodiscard]] bool exit_wakes_poller() const { return exit_event_.get() >= 0; }
    /// Saves one descriptor. The exit then does not wake the poller.
    void close_exit_event() { exit_event_.close(); }
    /// Closes the pipes and leaves the poller.
    void close();

    [[nodiscard]] FileDescriptor& input() { return input_; }
    /// What has arrived, up to about 1 MiB. One call after the exit returns the rest.
    std::string read_output();
    std::string read_errors();

    /// Signals the whole group of an isolated child, even after its exit. Does nothing after wait(), when
    /// another process may have the number.
    void signal(int number) const;
    [[nodiscard]] bool has_exited() const;
    /// Returns the exit code, or 128 plus the number of a fatal signal. It may be called again.
    int wait();

  private:
    pid_t pid_ = -1;
    bool isolated_;
    FileDescriptor input_;
    FileDescriptor output_;
    FileDescriptor errors_;
    FileDescriptor exit_event_;  ///< a pidfd, because the child's own children may keep the pipes open
    std::optional<int> exit_code_;
};

}  // namespace shoal
