#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <fstream>
#include <utility>

#include "client/commands/commands.hpp"
#include "client/commands/daemon_config.hpp"
#include "client/commands/options.hpp"
#include "common/base/log.hpp"
#include "common/cli/run_cli.hpp"
#include "common/posix/open_files.hpp"

namespace shoal::client {
namespace {

/// A thread's nice value counts only within its scheduling group. Without a control group for the processor,
/// that is the process's session (sched(7)), which is ours to slow down only if we lead it. Each hook has its
/// own. A kernel without autogroups lacks the file.
void lower_autogroup_priority() {
    constexpr int kNicest = 19;
    if (::getsid(0) == ::getpid()) std::ofstream("/proc/self/autogroup") << kNicest;
}

void add_content_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Content");
    add_value(command, "--download-dir", options.download_dir, "DIR",
              "Default download directory; default: $SHOAL_DEFAULT_DOWNLOAD_DIR, else downloads/ in the "
              "state directory")
        ->check(not_empty());
    add_value(command, "--state-dir", options.state_dir, "DIR",
              "Directory for torrents, progress and settings; default: $STATE_DIRECTORY, /var/lib/shoal for "
              "root, else ~/.local/state/shoal")
        ->check(not_empty());
    add_value(command, "--watch-dir", options.watch_dir, "DIR",
              "Add .torrent and .magnet files put here; each moves to added/, or to refused/ with the reason")
        ->check(not_empty());
    command.add_flag(
        "--watch-replace", options.watch_replace,
        "Let torrents from the watched directory replace content of the same name, and reuse its data");
    command.add_flag("--keep-old", options.keep_old, "Keep replaced content as NAME.old");
    command.add_flag("--add-paused", options.add_paused,
                     "Add torrents paused, unless the request says otherwise");
}

void add_hook_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Hooks");
    add_value(command, "--on-done", options.on_done, "CMD",
              "Program to run when a torrent completes; it may have arguments, and runs without a shell. Its "
              "environment has SHOAL_HOOK_NAME, SHOAL_HOOK_PATH, SHOAL_HOOK_HASH and more");
    add_value(command, "--on-error", options.on_error, "CMD",
              "Program to run when a torrent stops with an error; the reason is in SHOAL_HOOK_ERROR");
    add_duration(command, "--hook-timeout", options.hook_timeout, "Kill a hook that runs longer than this");
}

void add_goal_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Rates and goals");
    add_value(command, "--rate", options.rates, "RULE",
              "Rate limits for a time of day; repeatable, and the first matching rule applies. Example: "
              "'mon-fri 08:00-18:00 down=10MB/s up=2MB/s'");
    add_value(command, "--seed-ratio", options.seed_ratio, "R",
              "Stop a torrent at this ratio of uploaded to downloaded data")
        ->check(not_negative());
    add_duration(command, "--seed-for", options.seed_for, "Stop a torrent this long after it completes");
    add_duration(command, "--seed-idle", options.seed_idle,
                 "Stop a complete torrent after this long without a request");
    add_duration(
        command, "--verify-every", options.verify_every,
        "Read all stored content at this interval, at idle priority, and repair it; 0 disables that");
    add_duration(command, "--dormant-after", options.dormant_after,
                 "Unload a complete torrent from memory after this long without peers; it is loaded again "
                 "when a peer connects. With 0 or --profile internet, none is unloaded");
    command
        .add_option("--max-peers", options.max_peers,
                    "Maximum number of peer connections; default: 9000, with --profile internet 200")
        ->check(CLI::Range(1, 65535));
    command
        .add_option("--max-peers-per-torrent", options.max_peers_per_torrent,
                    "Maximum number of peer connections per torrent; default: 60, with --profile internet 50")
        ->check(CLI::Range(1, 65535));
}

void add_control_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Control");
    add_endpoints(
        command, "--rpc-listen", options.rpc_listen,
        "Address and port of the Transmission RPC; repeatable; default: 127.0.0.1:9091 if it is free");
    command.add_flag("--no-rpc-port", options.no_rpc_port,
                     "Disable the RPC on TCP, and use only a Unix socket");
    add_value(command, "--rpc-socket", options.rpc_socket, "PATH",
              "Also serve the RPC on this Unix socket; commands then use this daemon only with --rpc")
        ->check(not_empty());
    add_value(command, "--rpc-group", options.rpc_group, "GROUP",
              "Obey this group's members, besides the daemon's user and root; default: "
              "$SHOAL_DEFAULT_RPC_GROUP, if any")
        ->check(not_empty());
    add_value(command, "--rpc-auth", options.rpc_auth, "USER:PASSWORD",
              "Credentials that RPC clients must send on TCP; prefer --rpc-auth-file or the variable "
              "SHOAL_DAEMON_RPC_AUTH")
        ->check(not_empty());
    add_value(command, "--rpc-auth-file", options.rpc_auth_file, "FILE",
              "Read the RPC's USER:PASSWORD from this file; default: the credential shoal.rpc-auth of the "
              "service manager, if any")
        ->check(not_empty());
    add_value(command, "--rpc-token-file", options.rpc_token_file, "FILE",
              "Read the token for 'Authorization: Bearer TOKEN' from this file; default: the credential "
              "shoal.rpc-token, if any")
        ->check(not_empty());
    add_value(command, "--rpc-host-name", options.rpc_host_names, "NAME",
              "Accept RPC requests for this host name; repeatable. IP addresses and localhost are always "
              "accepted, and so is any name if credentials are required")
        ->check(not_empty());
    add_endpoints(
        command, "--metrics-listen", options.metrics_listen,
        "Also serve /metrics and /healthz on this address; with a fleet file, /metrics needs the read token");
    command
        .add_option(
            "--metrics-torrents", options.metrics_torrents,
            "Maximum number of torrents with their own series in /metrics; the others are only counted")
        ->check(CLI::Range(0, 10'000))
        ->capture_default_str();
    command.add_option("--log-format", options.log_format, "Format of the log")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str();
    command.add_option("--log-level", options.log_level, "Minimum level of logged messages")
        ->check(CLI::IsMember({"debug", "info", "warning", "error"}))
        ->capture_default_str();
    command
        .add_flag("--check-config", options.check_config, "Validate the options and their files, then exit")
        ->configurable(false);
}

void add_mirror_options(CLI::App& command, DaemonCommandOptions& options) {
    const OptionGroup group(command, "Mirror");
    add_value(command, "--mirror-upstream", options.mirror_upstreams, "URL",
              "Mirror this registry, model hub or s3://BUCKET/PREFIX; repeatable. NAME=URL gives it another "
              "name than its "
              "host's, and '*' stands for any registry that a local client names");
    add_endpoints(command, "--mirror-listen", options.mirror_listen,
                  "Address and port of the mirror; default: 127.0.0.1:9180");
    add_value(command, "--mirror-clients", options.mirror_clients, "FROM",
              "Serve only loopback and the clients in this network, or behind this interface, as in "
              "10.244.0.0/16 or 'cali*'; repeatable; default: all that reach --mirror-listen");
    add_value(command, "--mirror-dir", options.mirror_dir, "DIR",
              "Directory for the mirror's cache; default: mirror/ in the state directory")
        ->check(not_empty());
    add_size(command, "--mirror-cache-size", options.mirror_cache_size,
             "Maximum size of the mirror's cache; default: half of the space that other files leave");
    add_value(command, "--mirror-free-percent", options.mirror_free_percent, "N",
              "Shrink the cache, and delete old releases, to keep this percentage of the disk free; use 20 "
              "beside a kubelet")
        ->check(CLI::Range(0, 90));
    add_value(
        command, "--mirror-tracker", options.mirror_trackers, "URL",
        "Share blobs with the mirrors that use this tracker; repeatable; default: the fleet's trackers");
    command.add_flag("--mirror-no-stale", options.mirror_no_stale,
                     "Let pulls fail while an upstream is down, instead of serving its earlier answers");
}

CLI::App& add_daemon(CLI::App& app, DaemonCommandOptions& options) {
    CLI::App& command = *app.add_subcommand("daemon", "Run the service that downloads and seeds torrents");
    add_content_options(command, options);
    add_hook_options(command, options);
    add_goal_options(command, options);
    add_control_options(command, options);
    add_mirror_options(command, options);
    add_common_options(command, options.common);
    add_value(command, "--zone-file", options.zone_file, "FILE",
              "Read this host's zone from this file, unless an option names it; the daemon restarts when the "
              "zone changes")
        ->check(not_empty())
        ->group("Network");
    // What belongs to one transfer that somebody watches.
    for (const char* name : {"--peer", "--json", "--quiet"}) command.remove_option(command.get_option(name));
    show_in_help(command,
                 {"--download-dir", "--state-dir", "--watch-dir", "--listen", "--on-done", "--rpc-listen"});
    command.footer(
        "SIGHUP reloads hooks, rate limits, seeding goals, credentials and the fleet.\n"
        "Examples:\n  shoal daemon --config /etc/shoal/daemon.toml --check-config\n"
        "  shoal daemon --download-dir /srv/content --watch-dir /srv/incoming");
    return command;
}

DaemonCommandOptions parse_options_again() {
    DaemonCommandOptions fresh;
    parse_cli_again(own_arguments(), "shoal", [&](CLI::App& app) {
        own_setup()(app);  // so that a key in the table of another command is noticed
        app.remove_subcommand(app.get_subcommand("daemon"));
        add_daemon(app, fresh);
    });
    return fresh;
}

daemon::DaemonOptions reloaded_options(const FleetAccess& fleet) {
    fleet.reload();
    DaemonCommandOptions fresh = parse_options_again();
    fresh.common.fleet = fleet;
    return daemon_options(fresh);
}

/// Notices that the zone file names another zone than the one with which the daemon has started.
class ZoneWatch {
  public:
    ZoneWatch(const DaemonCommandOptions& command, std::string zone)
        : command_(command), zone_(std::move(zone)) {}

    bool has_changed() {
        const auto now = std::chrono::steady_clock::now();
        if (now < due_) return false;
        due_ = now + std::chrono::milliseconds(500);
        try {
            const bool changed = zone_of_daemon(command_) != zone_;
            has_failed_ = false;
            return changed;
        } catch (const std::exception& failure) {
            if (!std::exchange(has_failed_, true))
                log::error("cannot read the zone file; keeping the zone", {{"why", failure.what()}});
            return false;
        }
    }

  private:
    const DaemonCommandOptions& command_;
    std::string zone_;
    std::chrono::steady_clock::time_point due_;
    bool has_failed_ = false;
};

/// A running session can neither be closed to outsiders nor change its zone, so the daemon restarts when it
/// gets a fleet file or another zone.
/// @return whether it stopped for such a reason
bool run_until_restart(const DaemonCommandOptions& command, const StopSignal& stop) {
    daemon::DaemonOptions options = daemon_options(command);
    const FleetAccess fleet = options.fleet;
    if (options.profile.membership) log::info("closed to outsiders", {{"fleet", fleet.path().string()}});
    if (!options.profile.zone.empty()) log::info("in a zone", {{"zone", options.profile.zone}});
    if (options.profile.yields) lower_autogroup_priority();
    ZoneWatch zone(command, options.profile.zone);
    bool restart = false;
    options.must_restart = [&] {
        if (restart) return true;
        if (fleet.file_appeared()) {
            restart = true;
            log::info("restarting to use a new fleet file", {{"fleet", fleet.path().string()}});
        } else if (zone.has_changed()) {
            restart = true;
            log::info("restarting to use a new zone", {{"file", command.zone_file.string()}});
        }
        return restart;
    };
    daemon::Daemon(std::move(options), [&fleet] { return reloaded_options(fleet); }).run(stop);
    // The package corrects the mode of a copied fleet file a moment after the file has appeared.
    const auto is_unreadable = [&] { return ::access(fleet.path().c_str(), R_OK) != 0 && errno == EACCES; };
    for (int polls = 0; restart && polls < 150 && is_unreadable(); ++polls)
        if (stop.wait_for(std::chrono::milliseconds(20))) break;
    return restart && !stop.requested();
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
    bool restart = run_until_restart(options, stop);
    while (restart) restart = run_until_restart(parse_options_again(), stop);
}

}  // namespace

void setup_daemon(CLI::App& app) {
    const auto options = std::make_shared<DaemonCommandOptions>();
    add_daemon(app, *options).callback([options] { run_daemon(*options); });
}

}  // namespace shoal::client
