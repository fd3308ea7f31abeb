#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "client/push/launch/hosts.hpp"
#include "client/push/launch/slurm.hpp"
#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// One word for sh, csh and fish. Plain words stay as they are, for launchers that use no shell.
std::string shell_word(std::string_view text);

/// How the agent is started on a host. The remote command does not depend on the source, the destination or
/// the host.
struct Launcher {
    /// "ssh", "srun", or a program that is called as `PROGRAM HOST COMMAND`.
    std::string program = "ssh";
    std::vector<std::string> ssh_options;  ///< "KEY=VALUE", as ssh's -o takes them
    std::string remote_program = "shoal";
    bool install = false;
    std::vector<std::string> install_archives;  ///< see Installer
    bool sudo = false;
    /// Starts `fleet-agent` instead, whose copy is installed among the user's data and not in a cache.
    bool joins_fleet = false;
    SlurmJob slurm;
    std::chrono::milliseconds connect_timeout = std::chrono::seconds(30);

    /// @param with_script  through the installation script, which also finds an installed copy
    [[nodiscard]] std::string remote_command(bool with_script) const;
    [[nodiscard]] std::vector<std::string> command_for(const Host& host, bool with_script) const;
    /// The addresses to which ssh connects for this host; none through a proxy. It blocks to resolve the
    /// name.
    [[nodiscard]] std::vector<IpAddress> ssh_addresses(const Host& host) const;

    // These interpret an exit before the agent's Hello. `errors` is the end of the launcher's output.

    /// The server closed the connection without a reason, as sshd does beyond its MaxStartups.
    [[nodiscard]] bool was_dropped(int exit_code, const std::string& errors) const;
    /// ssh's own timeout passed before the server had answered.
    [[nodiscard]] bool got_no_banner(int exit_code, const std::string& errors) const;
    /// The resolver did not answer, or was overloaded. The name may well exist.
    [[nodiscard]] bool lookup_failed_temporarily(int exit_code, const std::string& errors) const;
    [[nodiscard]] bool lacks_program(int exit_code, const std::string& errors) const;
    /// @param started  the exit came after the Hello instead
    [[nodiscard]] Failed explain_exit(const Host& host, int exit_code, bool started,
                                      const std::string& errors) const;
};

}  // namespace shoal::client::push
