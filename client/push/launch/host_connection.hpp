#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// Bytes to send. All hosts share one copy of a manifest or an archive.
using SharedBytes = std::shared_ptr<const std::string>;

inline SharedBytes shared_bytes(std::string bytes) {
    return std::make_shared<const std::string>(std::move(bytes));
}

/// The standard streams and the exit of the command that runs on one host. No function blocks.
class HostConnection {
  public:
    HostConnection();
    HostConnection(const HostConnection&) = delete;
    HostConnection& operator=(const HostConnection&) = delete;
    virtual ~HostConnection() = default;

    void send(SharedBytes bytes);
    /// Nothing is queued, and its input is open. Otherwise the poller reports when more can be written.
    [[nodiscard]] bool accepts_more() { return queue_.empty() && input() >= 0; }
    /// Writes what is queued, notices an exit, and returns new lines of standard output.
    std::vector<std::string> exchange();
    /// Closes its input. If it still runs at `deadline`, enforce_deadline() terminates it.
    void end(Clock::time_point deadline);
    void enforce_deadline(Clock::time_point now);

    /// Set once it has exited and all its output was returned; 128 plus the number of a fatal signal.
    [[nodiscard]] std::optional<int> exit_code() const { return exit_code_; }
    [[nodiscard]] virtual bool exit_wakes_poller() const = 0;
    /// When it last accepted input.
    [[nodiscard]] Clock::time_point last_write() const { return last_write_; }
    /// The last lines that it printed, other than messages of the protocol, as one line.
    [[nodiscard]] std::string last_errors() const;
    void forget_errors() { errors_.clear(); }

  protected:
    struct Received {
        std::string output;
        std::string errors;
        std::optional<int> exit_code;
    };

  private:
    /// Negative after close_input() and after the exit.
    virtual int input() = 0;
    virtual void close_input() = 0;
    virtual Received receive() = 0;
    /// It is called again while the command does not exit.
    virtual void terminate() = 0;
    void flush();

    std::deque<SharedBytes> queue_;
    std::size_t sent_ = 0;  ///< of the first entry
    Clock::time_point last_write_{};
    LineBuffer lines_;
    std::string errors_;
    std::optional<Clock::time_point> deadline_;
    std::optional<int> exit_code_;
};

/// By host; null until it is started.
using HostConnections = std::vector<std::unique_ptr<HostConnection>>;

}  // namespace shoal::client::push
