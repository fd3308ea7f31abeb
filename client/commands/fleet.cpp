#include <fmt/ranges.h>

#include <algorithm>

#include "client/commands/commands.hpp"
#include "client/commands/fleet_join.hpp"
#include "client/commands/options.hpp"
#include "client/output/audit_report.hpp"
#include "client/output/fleet_report.hpp"
#include "client/output/host_table_report.hpp"
#include "client/output/print.hpp"

namespace shoal::client {
namespace {

std::vector<ActionHelp> fleet_actions();

struct FleetOptions {
    remote::FleetHosts hosts;
    bool json = false;
    std::string action;
    std::vector<std::string> torrents;
    remote::AddOptions add;
    TorrentListOptions list;
    remote::RateLimits limits;
    bool delete_content = false;
    bool wait = false;
    JoinCommand join;
    const CLI::App* command = nullptr;
};

/// An option that another action would take is a mistake, not something to leave out silently.
void refuse_strangers(const CLI::App& command, const FleetOptions& options) {
    for (const CLI::Option* const option : command.get_options()) {
        std::vector<std::string> owners;
        for (const ActionHelp& action : fleet_actions())
            if (std::ranges::count(action.options, option->get_name()) +
                    std::ranges::count(action.more_options, option->get_name()) >
                0)
                owners.push_back(action.name);
        // The variables of the control port may be set for other commands.
        if (option->count() == 0 || owners.empty() || option->get_name().starts_with("--rpc")) continue;
        const std::string& owner = owners.front();
        if (std::ranges::count(owners, options.action) == 0)
            throw Error(ExitCode::kUsage, option->get_name(),
                        fmt::format("is an option of 'shoal fleet {}', not of 'shoal fleet {}'", owner,
                                    options.action),
                        "remove the option");
    }
    const bool needs = options.action == "add" || options.action == "remove" || options.action == "verify";
    if (needs && options.torrents.empty() && options.list.from_list.empty())
        throw Error(ExitCode::kUsage, "fleet " + options.action, "no torrent was specified",
                    options.action == "add"
                        ? "pass a .torrent file, a directory of them, a URL or a magnet link"
                        : "pass a name, label, info-hash or hash prefix, or 'all'");
}

remote::FleetReplies run_fleet_action(const FleetOptions& options) {
    if (options.action == "list") return fleet_list(options.hosts, options.torrents);
    if (options.action == "status") return fleet_status(options.hosts, options.torrents);
    if (options.action == "remove")
        return fleet_remove(options.hosts, options.torrents, options.delete_content);
    if (options.action == "verify")
        return fleet_change(options.hosts, options.torrents, remote::verification());
    if (options.action == "limit")
        return fleet_change(options.hosts, options.torrents, limit_change(options.torrents, options.limits));
    remote::AddOptions add = options.add;
    add.torrents = listed_torrents(options.torrents, options.list);
    return fleet_add(options.hosts, add_requests(add));
}

void run_join(const FleetOptions& options) {
    if (!options.torrents.empty() && options.action != "verify")
        throw Error(ExitCode::kUsage, options.torrents.front(), "unexpected argument",
                    "name hosts with --hosts, and channels with --follow");
    JoinCommand command = options.join;
    command.request.action = options.action;
    command.request.directory = options.add.folder;
    command.request.force = options.command->count("--force") > 0;
    command.request.delete_content = options.delete_content;
    command.request.torrents = options.torrents;
    command.request.wait = options.wait;
    command.follow.labels = options.add.labels;
    command.follow.files = options.add.files;
    if (options.command->count("--parallel") > 0) command.launch.push.parallel = options.hosts.parallel;
    run_through_logins(command, options.hosts, options.json);
}

void run_fleet(const FleetOptions& options) {
    refuse_strangers(*options.command, options);
    if (options.action == "forget") return forget_hosts(options.torrents, options.hosts, options.json);
    const bool uses_logins = !options.join.launch.hosts.empty() ||
                             (options.hosts.rpc.addresses.empty() && options.hosts.tracker.empty() &&
                              options.hosts.fleet.current());
    if (options.action == "join" || options.action == "leave" || (options.action == "verify" && uses_logins))
        return run_join(options);
    if (options.wait)
        return report_audit(audit(chosen_hosts(options.hosts), options.torrents, options.hosts.parallel),
                            options.json);
    const bool has_reports = options.action == "status" && options.torrents.empty() &&
                             options.hosts.rpc.addresses.empty() && options.hosts.fleet.current();
    if (has_reports && options.hosts.tracker.empty())
        return report_host_table(reported_hosts(options.hosts), options.json);
    const remote::FleetReplies fleet = run_fleet_action(options);
    const auto answered = [](const auto& reply) { return reply.answer.has_value(); };
    // By default, no control port is open.
    const auto unreachable = [](const auto& reply) {
        return reply.error && reply.error->code() == ExitCode::kNoPeer;
    };
    if (has_reports && !options.json && std::ranges::all_of(fleet, unreachable))
        return report_host_table(reported_hosts(options.hosts), false);
    if (options.json) {
        print_fleet_json(fleet, options.action, options.action == "list");
    } else if (options.action == "list") {
        if (std::any_of(fleet.begin(), fleet.end(), answered)) show_fleet_torrents(fleet);
    } else if (options.action == "status") {
        options.torrents.empty() ? show_fleet_hosts(fleet) : show_fleet_rows(fleet);
    } else {
        show_fleet_results(fleet);
    }
    finish_fleet(fleet);
}

void add_fleet_host_options(CLI::App& command, remote::FleetHosts& hosts) {
    const OptionGroup group(command, "Hosts");
    command.get_option("--rpc")
        ->description(
            "Addresses of the daemons; repeatable, or separated by commas. Each is HOST:PORT, unix:PATH, a "
            "URL, a range such as 'gpu[01-64]', or @FILE with one address per line, optionally followed by "
            "its site")
        ->type_name("HOST")
        ->default_str("")
        ->group("Hosts");
    add_value(command, "-t,--tracker", hosts.tracker, "URL",
              "Use the hosts that this tracker knows; pass its announce URL instead of --rpc");
    add_value(command, "--token-file", hosts.token_file, "FILE",
              "Read the token of --tracker from this file; without a fleet file, another machine's tracker "
              "needs it");
    add_value(command, "--rpc-port", hosts.rpc_port, "PORT", "RPC port of the hosts that the tracker lists")
        ->check(CLI::Range(1, 65535))
        ->capture_default_str();
    add_value(command, "--site", hosts.sites, "NAME", "Use only the hosts of this site; repeatable");
    add_value(command, "--except", hosts.except, "HOST", "Skip this host; repeatable");
    add_value(command, "--parallel", hosts.parallel, "NUMBER",
              "Maximum number of hosts that are contacted at a time")
        ->check(CLI::Range(1, 1024))
        ->capture_default_str();
    add_duration(command, "--host-timeout", hosts.patience, "Timeout for all requests to one host");
}

std::vector<ActionHelp> fleet_actions() {
    const char* const torrent = "A name, label, info-hash or hash prefix, or 'all'";
    std::vector<ActionHelp> actions{
        {"list",
         "List the torrents of all hosts together",
         "[TORRENT]",
         torrent,
         {},
         {},
         "shoal fleet list --rpc @hosts.txt"},
        {"status",
         "Show the status of each host, or of torrents on each host",
         "[TORRENT]",
         torrent,
         {},
         {},
         "shoal fleet status\nshoal fleet status model.bin -t http://tracker:6969/announce "
         "--site hall-1"},
        {"add",
         "Add torrents on every host",
         "[TORRENT]",
         "A .torrent file, a directory of them, an http(s) URL or a magnet link",
         {"--dir", "--label", "--paused", "--force"},
         {"--from-list", "--sort", "--priority", "--files", "--reuse", "--keep-old"},
         "shoal fleet add model.torrent --rpc @hosts.txt --label nightly"},
        {"remove",
         "Remove torrents from every host",
         "TORRENT",
         torrent,
         {"--delete-content"},
         {},
         "shoal fleet remove nightly --delete-content --rpc @hosts.txt"},
        {"verify",
         "Recheck the content of torrents on every host",
         "TORRENT",
         torrent,
         {"--wait", "--hosts", "--sudo"},
         {"--ssh-option", "--install-archive", "--remote-program", "--launcher", "--connect-timeout"},
         "shoal fleet verify all --wait\nshoal fleet verify model.bin --wait --rpc @hosts.txt"},
        {"limit",
         "Set rate limits of torrents, or of each whole daemon",
         "[TORRENT]",
         torrent,
         {"--down", "--up"},
         {},
         "shoal fleet limit --up 200MB/s --rpc @hosts.txt"}};
    for (ActionHelp& action : actions) {
        action.options.insert(action.options.end(), {"--rpc", "--tracker", "--site", "--except", "--json"});
        action.more_options.insert(action.more_options.end(),
                                   {"--rpc-auth", "--rpc-auth-file", "--rpc-token-file", "--rpc-port",
                                    "--token-file", "--parallel", "--host-timeout", "--fleet"});
    }
    std::vector<std::string> login{"--install-archive", "--remote-program", "--launcher", "--parallel",
                                   "--connect-timeout", "--except",         "--fleet"};
    actions.push_back(
        {"leave",
         "Stop shoal on hosts, and remove it",
         "",
         "",
         {"--hosts", "--delete-content", "--stop-tracker", "--dir", "--sudo", "--ssh-option", "--json"},
         login,
         "shoal fleet leave --hosts gpu7 --delete-content"});
    login.insert(login.end(), {"--to", "--files", "--place", "--check", "--on-switch", "--health",
                               "--health-interval", "--hook-timeout", "--site"});
    actions.insert(
        actions.end() - 1,
        {"join",
         "Install or upgrade shoal on hosts, start its daemon, and follow channels",
         "",
         "",
         {"--hosts", "--follow", "--label", "--dir", "--sudo", "--ssh-option", "--force", "--json"},
         login,
         "shoal fleet join --hosts 'gpu[1-64]' --follow llm/prod\n"
         "shoal fleet join    # upgrades the tracker and all of its hosts"});
    actions.push_back({"forget",
                       "Make the tracker forget hosts that are gone",
                       "HOST",
                       "Names such as 'gpu[01-64]', or ids",
                       {"--json"},
                       {"--fleet"},
                       "shoal fleet forget gpu7"});
    return actions;
}

}  // namespace

void setup_fleet(CLI::App& app) {
    auto [command, options] =
        add_command(app, "fleet", "Set up, query or change many daemons at once", run_fleet);
    options.command = &command;
    std::vector<std::string> actions;
    for (const ActionHelp& action : fleet_actions()) actions.push_back(action.name);
    add_actions(command, options.action, fleet_actions())
        ->type_name(fmt::format("{{{}}}", fmt::join(actions, ",")))
        ->check(known_word("action", actions));
    command.add_option("TORRENT", options.torrents,
                       "A name, label, info-hash or hash prefix, or 'all'; for add, a .torrent file, a "
                       "directory of them, a URL or a magnet link");
    add_rpc_options(command, options.hosts.rpc, options.json);
    add_fleet_host_options(command, options.hosts);
    add_fleet_option(command, options.hosts.fleet);
    {
        const OptionGroup group(command, "For add");
        add_torrent_list_options(command, options.list);
        add_torrent_options(command, options.add);
    }
    command.add_flag("--delete-content", options.delete_content, "Also delete the content")
        ->group("For remove");
    command.add_flag("--wait", options.wait, "Wait for the results, and exit with 6 if something is damaged")
        ->group("For verify");
    {
        const OptionGroup group(command, "For join");
        add_value(command, "--hosts", options.join.launch.hosts, "HOSTS",
                  "Hosts such as 'gpu[01-64],other', or @FILE; repeatable. The default is all that the "
                  "tracker knows, except for leave");
        add_value(command, "--follow", options.join.request.channels, "CHANNEL",
                  "Follow this channel, which is created if necessary; repeatable");
        add_follow_options(command, options.join.follow);
        add_login_options(command, options.join.launch);
        command.add_flag("--stop-tracker", options.join.stops_tracker,
                         "Then stop the tracker on this machine");
    }
    command.get_option("--force")->description(
        "Replace what is there; for add, content of the same name, after the download is verified. For join, "
        "another fleet, a newer version or a missing disk");
    const OptionGroup group(command, "For limit");
    add_limit_options(command, options.limits);
    command.footer(
        "Examples:\n  shoal fleet add model.torrent --rpc @hosts.txt --label nightly\n"
        "  shoal fleet status model.bin -t http://tracker:6969/announce --site hall-1");
}

}  // namespace shoal::client
