#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "client/commands/push_command.hpp"
#include "common/net/host_list.hpp"

namespace shoal::client {

void choose_hosts(const PushCommand& command, push::PushOptions& options,
                  const std::function<void(const std::string&)>& warn) {
    if (!options.launcher.install_archives.empty()) options.launcher.install = true;
    options.launcher.slurm = push::SlurmJob::current();
    const std::vector<std::string>& nodes = options.launcher.slurm.nodes;
    options.hosts = push::expand_hosts(command.hosts.empty() ? nodes : command.hosts, warn);
    if (options.hosts.empty())
        throw Error(ExitCode::kUsage, "--hosts",
                    command.hosts.empty() ? "is required outside a Slurm job" : "names no host",
                    "write hosts like 'gpu[01-64],other', or name a file like @hosts.txt");
    const std::set<std::string> in_job(nodes.begin(), nodes.end());
    const bool slurm =
        std::ranges::all_of(options.hosts, [&](const auto& host) { return in_job.contains(host.name); });
    options.launcher.program = !command.launcher.empty() ? command.launcher : slurm ? "srun" : "ssh";
    if (options.launcher.program != "ssh" && !options.launcher.ssh_options.empty())
        throw Error(ExitCode::kUsage, "--ssh-option", "does not apply to " + options.launcher.program,
                    "leave it out, or add --launcher ssh");
    if (options.launcher.remote_program.starts_with("sudo "))
        throw Error(ExitCode::kUsage, "--remote-program", "takes a path, not a command", "use --sudo");
    for (const push::Host& host : options.hosts)
        if (host.port_may_be_count && options.launcher.program == "ssh")
            throw Error(ExitCode::kUsage, fmt::format("the host '{}'", host.name),
                        "the number could be a port or MPI's count of processes",
                        "write a port as USER@HOST:PORT, and a count as 'HOST slots=N'");
}

void add_launch_options(CLI::App& command, PushCommand& options) {
    const OptionGroup group(command, "Launch");
    command.add_flag("--install", options.push.launcher.install,
                     "Copy shoal to hosts that lack it; it is kept in ~/.cache/shoal for later pushes");
    add_login_options(command, options);
    add_value(command, "--parallel", options.push.parallel, "N",
              "Maximum number of launches in progress; the default is at least 64 for each core")
        ->check(CLI::Range(std::size_t{1}, kMaxHosts));
}

void add_login_options(CLI::App& command, PushCommand& options) {
    push::Launcher& launcher = options.push.launcher;
    add_value(
        command, "--install-archive", launcher.install_archives, "FILE",
        "Install shoal, and use this archive of 'shoal portable' for hosts of its architecture; repeatable")
        ->check(not_empty());
    command.add_flag("--sudo", launcher.sudo,
                     "Run shoal as root on the hosts; sudo must not ask for a password");
    add_value(command, "--remote-program", launcher.remote_program, "PATH", "Path of shoal on the hosts")
        ->check(not_empty())
        ->capture_default_str();
    add_value(command, "--ssh-option", launcher.ssh_options, "KEY=VALUE",
              "Pass this option to ssh, such as Port=2222 or User=deploy; repeatable");
    add_value(command, "--launcher", options.launcher, "PROGRAM",
              "Start shoal with PROGRAM HOST COMMAND; the default is ssh, or srun in a push to nodes of the "
              "current Slurm job")
        ->check(not_empty());
    add_duration(command, "--connect-timeout", launcher.connect_timeout,
                 "Give up on a host where shoal has not started after this long");
}

}  // namespace shoal::client
