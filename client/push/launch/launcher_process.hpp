#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>
#include "client/push/launch/host_connection.hpp"
#include "common/posix/child_process.hpp"

namespace shoal::client::push {

/// A running ssh, srun or other launcher. It has a session of its own, so that Ctrl-C reaches only push,
/// which then ends the agents in order. It is killed with this object.
class LauncherProcess final : public HostConnection {
  public:
    /// Its pipes. It has one more for its exit until poll_for_exit().
    static constexpr std::size_t kMinDescriptors = 3;

    /// The poller reports `owner` when exchange() has work. Throws Error if the program cannot be started.
    LauncherProcess(const std::vector<std::string>& command, Poller& poller, std::size_t owner,
                    std::optional<std::vector<std::string>> environment);

    [[nodiscard]] bool exit_wakes_poller() const override { return process_.exit_wakes_poller(); }
    void poll_for_exit() { process_.close_exit_event(); }

  private:
    int input() override { return process_.input().get(); }
    void close_input() override { process_.input().close(); }
    Received receive() override;
    void terminate() override;

    ChildProcess process_;
    bool terminated_ = false;
    bool timed_out_ = false;
};

}  // namespace shoal::client::push
