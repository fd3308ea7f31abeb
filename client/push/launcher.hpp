#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "client/push/protocol.hpp"

namespace shoal::client::push {

/// How the agent is started on a host. The remote command does not depend on the source, the destination or
/// the host.
struct Launcher {
    /// "ssh", "srun", or a program that is called as `PROGRAM HOST COMMAND`.
    std::string program = "ssh";
    std::vector<std::string> ssh_options;  ///< "KEY=VALUE", as ssh's -o takes them
    std::string remote_program = "shoal";
    bool install = false;
    std::chrono::milliseconds connect_timeout = std::chrono::seconds(30);

    [[nodiscard]] std::vector<std::string> command_for(const std::string& host) const;
    /// Explains an exit that came before the host's result.
    /// @param started  the agent had said Hello
    /// @param errors   the end of the launcher's standard error
    [[nodiscard]] Failed explain_exit(int exit_code, bool started, const std::string& errors) const;
};

/// Returns the nodes of the Slurm job in which this process runs, or nothing outside a job.
std::vector<std::string> slurm_nodes();

}  // namespace shoal::client::push
