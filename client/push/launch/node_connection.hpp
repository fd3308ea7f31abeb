#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include "client/push/launch/host_connection.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/poller.hpp"

namespace shoal::client::push {

/// The TCP connection that a task of SharedSteps has opened to the origin.
class NodeConnection final : public HostConnection {
  public:
    /// The task's last line is this and the command's exit code.
    static constexpr std::string_view kExitLine = "@shoal exit ";
    /// The exit code if the connection ends without that line, or if the command was killed.
    static constexpr int kCutOff = -1;

    /// The poller reports `owner` when exchange() has work.
    NodeConnection(FileDescriptor socket, Poller& poller, std::size_t owner);

    /// The socket is edge-triggered, and receive() may leave data in it.
    [[nodiscard]] bool exit_wakes_poller() const override { return false; }

  private:
    int input() override { return input_closed_ ? -1 : socket_.get(); }
    void close_input() override;
    Received receive() override;
    void terminate() override { socket_.close(); }

    FileDescriptor socket_;
    bool input_closed_ = false;
    LineBuffer exit_lines_{2 * kExitLine.size()};
};

}  // namespace shoal::client::push
