#pragma once

#include <sys/types.h>

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/push/poller.hpp"
#include "client/push/protocol.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client::push {

/// Bytes to send. All hosts share one copy of a manifest or an archive.
using SharedBytes = std::shared_ptr<const std::string>;

inline SharedBytes shared_bytes(std::string bytes) {
    return std::make_shared<const std::string>(std::move(bytes));
}

/// The ssh, srun or other launcher of one host. It runs in a session of its own, so that Ctrl-C reaches only
/// push, which then ends the agents in order. No function blocks.
class LauncherProcess {
  public:
    static constexpr std::size_t kDescriptors = 4;

    /// The poller reports `owner` when exchange() has work. Throws Error if the program cannot be started.
    LauncherProcess(std::vector<std::string> command, Poller& poller, std::size_t owner);
    LauncherProcess(const LauncherProcess&) = delete;
    LauncherProcess& operator=(const LauncherProcess&) = delete;
    /// Kills it if it still runs.
    ~LauncherProcess();

    void send(SharedBytes bytes);
    /// Writes what is queued, notices an exit, and returns new lines of standard output.
    std::vector<std::string> exchange();
    /// Closes its input. If it still runs at `deadline`, enforce_deadline() terminates it.
    void end(Clock::time_point deadline);
    void enforce_deadline(Clock::time_point now);

    /// Set once it has exited and all its output was returned; 128 plus the number of a fatal signal.
    [[nodiscard]] std::optional<int> exit_code() const { return exit_code_; }
    [[nodiscard]] bool exit_wakes_poller() const { return exit_event_.get() >= 0; }
    /// When it last accepted input.
    [[nodiscard]] Clock::time_point last_write() const { return last_write_; }
    /// The last lines of its standard error, as one line.
    [[nodiscard]] std::string last_errors() const;
    void forget_errors() { errors_.clear(); }

  private:
    void flush();
    void reap();

    pid_t pid_ = -1;
    FileDescriptor input_;
    FileDescriptor output_;
    FileDescriptor error_output_;
    FileDescriptor exit_event_;  ///< a pidfd; none before Linux 5.3
    std::deque<SharedBytes> queue_;
    std::size_t sent_ = 0;  ///< of the first entry
    Clock::time_point last_write_{};
    LineBuffer lines_;
    std::string errors_;
    std::optional<Clock::time_point> deadline_;
    bool terminated_ = false;
    std::optional<int> exit_code_;
};

}  // namespace shoal::client::push
