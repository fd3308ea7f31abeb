#include <fmt/format.h>

#include "client/commands/commands.hpp"
#include "client/commands/daemon_config.hpp"
#include "client/commands/options.hpp"
#include "common/base/log.hpp"
#include "common/cli/run_cli.hpp"
#include "common/posix/open_files.hpp"

namespace shoal::client {
namespace {

void add_content_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Content");
    add_value(command, "--download-dir", options.download_dir, "DIR",
              "Where content goes unless a request says otherwise; default: downloads/ in the state folder")
        ->check(not_empty());
    add_value(command, "--state-dir", options.state_dir, "DIR",
              "Torrents, progress and settings that survive a restart; default: $STATE_DIRECTORY, "
              "/var/lib/shoal for root, else ~/.local/state/shoal")
        ->check(not_empty());
    add_value(command, "--watch-dir", options.watch_dir, "DIR",
              "Add every .torrent and .magnet file put here; it moves to added/, or to "
              "refused/ with the reason")
        ->check(not_empty());
    command.add_flag(
        "--watch-replace", options.watch_replace,
        "Torrents of the watch folder replace other content of their name, which they start from");
    command.add_flag("--keep-old", options.keep_old, "What a torrent replaces stays beside it as NAME.old");
    command.add_flag("--add-paused", options.add_paused,
                     "Torrents wait for 'shoal resume' unless the request says otherwise");
}

void add_hook_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Hooks");
    add_value(command, "--on-done", options.on_done, "CMD",
              "Program to run when a torrent is complete; arguments may follow, there is no shell; the "
              "facts are in "
              "SHOAL_HOOK_NAME, SHOAL_HOOK_PATH, SHOAL_HOOK_HASH, ...");
    add_value(command, "--on-error", options.on_error, "CMD",
              "The same when a torrent has stopped, with the reason in SHOAL_HOOK_ERROR");
    add_duration(command, "--hook-timeout", options.hook_timeout, "Kill a hook that runs longer");
}

void add_goal_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Rates and goals");
    add_value(command, "--rate", options.rates, "RULE",
              "Other limits by time of day, again for another rule; the first that fits wins: 'mon-fri "
              "08:00-18:00 down=10MB/s up=2MB/s'");
    add_value(command, "--seed-ratio", options.seed_ratio, "R",
              "Stop a torrent that has sent this many times what it received")
        ->check(not_negative());
    add_duration(command, "--seed-for", options.seed_for, "Stop a torrent this long after it is complete");
    add_duration(command, "--seed-idle", options.seed_idle,
                 "Stop a complete torrent that nobody has asked for this long");
    add_duration(
        command, "--dormant-after", options.dormant_after,
        "Keep little of a complete torrent in memory that nobody was connected with for this long; a "
        "peer that dials is served at once all the same; default: 2m; 0, and with --profile internet: "
        "never");
    command
        .add_option("--max-peers", options.max_peers,
                    "Connections of all torrents; default: 9000, with --profile internet 200")
        ->check(CLI::Range(1, 65535));
    command
        .add_option("--max-peers-per-torrent", options.max_peers_per_torrent,
                    "Connections of one torrent; default: 60, with --profile internet 50")
        ->check(CLI::Range(1, 65535));
}

void add_control_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Control");
    add_endpoints(command, "--rpc-listen", options.rpc_listen,
                  "Address and port of the control port (Transmission RPC), again for another one; default: "
                  "127.0.0.1:9091");
    command.add_flag("--no-rpc-port", options.no_rpc_port, "No TCP control port, only --rpc-socket");
    add_value(command, "--rpc-socket", options.rpc_socket, "PATH",
              "Unix socket for the same, open to its owner and group")
        ->check(not_empty());
    add_value(command, "--rpc-auth", options.rpc_auth, "USER:PASSWORD",
              "Needed on the control port; better in the environment (SHOAL_DAEMON_RPC_AUTH) or a file")
        ->check(not_empty());
    add_value(command, "--rpc-auth-file", options.rpc_auth_file, "FILE",
              "A file that holds USER:PASSWORD; default: the credential "
              "shoal.rpc-auth of the service manager, if any")
        ->check(not_empty());
    add_value(command, "--rpc-token-file", options.rpc_token_file, "FILE",
              "A file that holds a token for 'Authorization: Bearer TOKEN'; default: the credential "
              "shoal.rpc-token, if any")
        ->check(not_empty());
    add_value(command, "--rpc-host-name", options.rpc_host_names, "NAME",
              "A name that clients may call this machine, again for another one; addresses and "
              "localhost always work, and any name where credentials are needed")
        ->check(not_empty());
    add_endpoints(command, "--metrics-listen", options.metrics_listen,
                  "Show /metrics and /healthz here too, to everybody");
    command
        .add_option("--metrics-torrents", options.metrics_torrents,
                    "How many torrents /metrics names, the others are only counted; 0: none")
        ->check(CLI::Range(0, 10'000))
        ->capture_default_str();
    command.add_option("--log-format", options.log_format, "text or json")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str();
    command.add_option("--log-level", options.log_level, "debug, info, warning or error")
        ->check(CLI::IsMember({"debug", "info", "warning", "error"}))
        ->capture_default_str();
    command
        .add_flag("--check-config", options.check_config,
                  "Check the options and the files they name, and exit")
        ->configurable(false);
}

CLI::App& add_daemon(CLI::App& app, DaemonCommandOptions& options) {
    CLI::App& command =
        *app.add_subcommand("daemon", "Run torrents for months, controlled by RPC, files and signals");
    add_content_options(command, options);
    add_hook_options(command, options);
    add_goal_options(command, options);
    add_control_options(command, options);
    add_common_options(command, options.common);
    // What belongs to one transfer that somebody watches.
    for (const char* name : {"--peer", "--json", "--quiet"}) command.remove_option(command.get_option(name));
    show_in_help(command, {"--download-dir", "--state-dir", "--watch-dir", "--listen", "--on-done",
                           "--rpc-listen", "--rpc-auth-file", "--check-config"});
    command.footer(
        "SIGHUP reads the configuration again: hooks, rates, goals and credentials change at once.\n"
        "Examples:\n  shoal daemon --config /etc/shoal/daemon.toml --check-config\n"
        "  shoal daemon --download-dir /srv/content --watch-dir /srv/incoming");
    return command;
}

daemon::DaemonOptions reloaded_options() {
    DaemonCommandOptions fresh;
    parse_cli_again(own_arguments(), "shoal", [&](CLI::App& app) { add_daemon(app, fresh); });
    return daemon_options(fresh);
}

void configure_log(const DaemonCommandOptions& options) {
    const auto level = options.log_level == "debug"     ? log::Level::kDebug
                       : options.log_level == "warning" ? log::Level::kWarning
                       : options.log_level == "error"   ? log::Level::kError
                                                        : log::Level::kInfo;
    log::configure(level, options.log_format == "json" ? log::Format::kJson : log::Format::kText);
}

void run_daemon(const DaemonCommandOptions& options) {
    configure_log(options);
    if (options.check_config) {
        check_files(options, daemon_options(options));
        fmt::print("the configuration is valid\n");
        return;
    }
    allow_many_open_files(kManyOpenFiles);
    const StopSignal stop;
    daemon::Daemon daemon(daemon_options(options), reloaded_options);
    daemon.run(stop);
}

}  // namespace

void setup_daemon(CLI::App& app) {
    const auto options = std::make_shared<DaemonCommandOptions>();
    add_daemon(app, *options).callback([options] { run_daemon(*options); });
}

}  // namespace shoal::client
