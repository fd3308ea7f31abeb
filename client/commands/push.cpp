#include "client/push/push.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/push/agent.hpp"
#include "client/push/host_list.hpp"
#include "client/push/source_tree.hpp"
#include "client/swarm/network_threads.hpp"
#include "common/text/printable.hpp"
#include "manifest/options/tree_options.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {
namespace {

struct PushCommand {
    CommonOptions common;
    push::PushOptions push;
    torrentgen::TreeOptions tree;
    std::vector<std::string> hosts;
    std::string launcher;
    std::vector<std::string> chmod;
    bool delete_extra = false;
    bool keep_extra = false;
};

void choose_file_rules(const PushCommand& command, push::PushOptions& options) {
    if (command.delete_extra && command.keep_extra)
        throw Error(ExitCode::kUsage, "--delete", "cannot be combined with --keep-extra",
                    "choose one of them");
    if (command.delete_extra) options.extra = ExtraFiles::kDelete;
    if (command.keep_extra) options.extra = ExtraFiles::kKeep;
    const mode_t mask = ::umask(0);
    ::umask(mask);
    for (const std::string& rules : command.chmod) options.chmod.add(rules, mask);
}

void choose_hosts(const PushCommand& command, push::PushOptions& options) {
    const std::vector<std::string> nodes = push::slurm_nodes();
    options.hosts = command.hosts.empty() ? nodes : push::expand_hosts(command.hosts);
    if (options.hosts.empty())
        throw Error(ExitCode::kUsage, "--hosts",
                    command.hosts.empty() ? "is required outside a Slurm job" : "names no host",
                    "write hosts like 'gpu[01-64],other', or name a file like @hosts.txt");
    const std::set<std::string> in_job(nodes.begin(), nodes.end());
    const bool slurm =
        std::ranges::all_of(options.hosts, [&](const auto& host) { return in_job.contains(host); });
    options.launcher.program = !command.launcher.empty() ? command.launcher : slurm ? "srun" : "ssh";
    if (options.launcher.program != "ssh" && !options.launcher.ssh_options.empty())
        throw Error(ExitCode::kUsage, "--ssh-option", "does not apply to " + options.launcher.program,
                    "leave it out, or add --launcher ssh");
}

push::NetworkSettings push_network(const SessionProfile& profile, std::uint16_t port) {
    const int used = port == 0 ? kDefaultPort : port;
    if (profile.first_extra_port != 0 && used >= profile.first_extra_port &&
        used < profile.first_extra_port + network_threads(profile))
        throw Error(ExitCode::kUsage, "--extra-ports",
                    fmt::format("the range includes the hosts' port {}", used), "choose another first port");
    return {profile.network,          profile.encryption,      profile.limit_up,
            profile.limit_down,       profile.network_threads, port,
            profile.first_extra_port, profile.peers_from};
}

void run_push_command(const PushCommand& command) {
    run_job(command.common, [&](Job& job) {
        push::PushOptions options = command.push;
        if (options.timeout < push::kSilentAfter ||
            options.launcher.connect_timeout < std::chrono::seconds(1))
            throw Error(ExitCode::kUsage, "the timeout is too short",
                        "--timeout must be at least 3s, and --connect-timeout at least 1s");
        choose_hosts(command, options);
        choose_file_rules(command, options);
        options.network = push_network(command.common.profile, options.network.port);
        options.listen = command.common.profile.listen;
        if (const std::string& name = options.create.name; !name.empty())
            if (const auto problem = manifest::name_problem(name))
                throw Error(ExitCode::kUsage, fmt::format("--name '{}'", name), *problem,
                            "choose another name");
        // The name is that of the path as it was typed, even if that is a symbolic link.
        const std::filesystem::path source = canonical_content(options.create.content);
        options.create.name = manifest::choose_name(options.create);
        apply_tree_options(command.tree, torrentgen::Selects::kTree, options.create);
        options.create.content = source;
        manifest::check_options(options.create);
        job.facts.name = options.create.name;
        for (const std::string& file : push::exclude_own_output(options.create))
            job.warn()(printable(file) + " is left out, because it receives the output of this push");
        push::run_push(options, {command.common.json, command.common.quiet, options.dry_run}, job);
    });
}

/// A push finds its own peers and has its own key, so only some of the common options apply.
void add_push_network_options(CLI::App& command, PushCommand& options) {
    const std::set<std::string> kept{
        "--profile",     "--listen",     "--limit-up",   "--limit-down", "--network-threads",
        "--extra-ports", "--peers-from", "--encryption", "--json",       "--quiet"};
    const std::size_t before = command.get_options().size();
    add_common_options(command, options.common);
    const std::vector<CLI::Option*> all = command.get_options();
    for (std::size_t i = before; i < all.size(); ++i)
        if (!kept.contains(all[i]->get_name())) command.remove_option(all[i]);
    command.get_option("--listen")
        ->description(
            "Address and port on which this machine accepts hosts that it cannot connect to; repeatable");
    command.get_option("--peers-from")
        ->description(
            "Transfer only between addresses in this network; repeatable. This chooses one of several "
            "networks");
    add_value(command, "--port", options.push.network.port, "PORT",
              "TCP port on which the hosts accept peers; by default 6881 or a free one")
        ->check(CLI::Range(1, 65535))
        ->group("Network");
}

void add_launch_options(CLI::App& command, PushCommand& options) {
    const OptionGroup group(command, "Launch");
    push::Launcher& launcher = options.push.launcher;
    command.add_flag("--install", launcher.install,
                     "Copy shoal to hosts that lack it; it is kept in ~/.cache/shoal for later pushes");
    add_value(command, "--remote-program", launcher.remote_program, "PATH", "Path of shoal on the hosts")
        ->check(not_empty())
        ->capture_default_str();
    add_value(command, "--ssh-option", launcher.ssh_options, "KEY=VALUE",
              "Pass this option to ssh, such as Port=2222 or User=deploy; repeatable");
    add_value(
        command, "--launcher", options.launcher, "PROGRAM",
        "Start shoal with PROGRAM HOST COMMAND; the default is srun for nodes of the current Slurm job, "
        "and ssh otherwise")
        ->check(not_empty());
    add_value(command, "--parallel", options.push.parallel, "N", "Maximum number of launches in progress")
        ->check(CLI::Range(std::size_t{1}, push::kMaxHosts))
        ->capture_default_str();
    add_duration(command, "--connect-timeout", launcher.connect_timeout,
                 "Give up on a host where shoal has not started after this long");
}

}  // namespace

void setup_push(CLI::App& app) {
    auto [command, options] = add_command(
        app, "push", "Copy a file or directory to many hosts over ssh or Slurm", run_push_command);
    command.add_option("SOURCE", options.push.create.content, "The file or directory to copy")->required();
    add_value(command, "--to", options.push.directory, "DIR",
              "Directory on the hosts, in which DIR/NAME becomes a copy of SOURCE")
        ->check(not_empty())
        ->required();
    add_value(command, "--hosts", options.hosts, "LIST",
              "Hosts, such as 'gpu[01-64],user@other' or @FILE; repeatable. The default is the nodes of the "
              "current Slurm job");
    add_value(command, "--name", options.push.create.name, "NAME",
              "Name on the hosts; default: that of SOURCE")
        ->check(not_empty());
    command.add_flag("-n,--dry-run", options.push.dry_run, "Show what would happen, and change nothing");
    command.add_flag("--delete", options.delete_extra,
                     "Delete the hosts' own files in DIR/NAME instead of moving them to NAME.extra; excluded "
                     "files always stay");
    command.add_flag("--keep-extra", options.keep_extra,
                     "Leave files that SOURCE does not have where they are");
    add_value(command, "--chmod", options.chmod, "RULES",
              "Change the permissions on the hosts, as in D750,F640 or a+rX,go-w; by default they are those "
              "of SOURCE")
        ->check(not_empty());
    command.add_flag("--keep-old", options.push.keep_old, "Keep the replaced content as NAME.old");
    command.add_flag("--sync", options.push.sync, "Flush the content to disk before it gets its final name");
    add_duration(command, "--timeout", options.push.timeout,
                 "Give up on a host after this long without progress");
    add_tree_options(command, options.tree, true);
    add_size(command, "--piece-size", options.push.create.piece_size,
             "Piece size; by default 128KiB to 5MiB, depending on the size of SOURCE");
    add_launch_options(command, options);
    add_push_network_options(command, options);
    show_in_help(command, {"--to", "--hosts", "--dry-run", "--delete", "--keep-extra", "--exclude",
                           "--install", "--json"});
    command.footer(
        "Examples:\n  shoal push llama-70b --to /srv/models --hosts 'gpu[01-64]' --install\n"
        "  shoal push dataset --to /tmp     # in a Slurm job, to all of its nodes");
}

void setup_push_agent(CLI::App& app) {
    CLI::App* command = app.add_subcommand("push-agent", "The part of 'shoal push' that runs on each host");
    command->add_option("VERSION", "Version of the protocol on standard input and output")
        ->check(CLI::Range(push::kProtocolVersion, push::kAgentRevision))
        ->required();
    command->callback(push::run_agent);
}

}  // namespace shoal::client
