#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/audit_report.hpp"
#include "client/output/print.hpp"
#include "common/cli/command_doc.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

void warn_about_replaced_files(const remote::TorrentRow& row) {
    for (const std::string& path : row.replacing)
        print_warning(
            fmt::format("{}{} will be replaced if it differs", host_prefix(row.host), printable(path)));
    if (row.replacing_count > row.replacing.size())
        print_warning(
            fmt::format("{}{} more may be replaced; the daemon's log names each file that it replaces",
                        host_prefix(row.host), row.replacing_count - row.replacing.size()));
}

/// Applies the change on each daemon, and prints the result.
void act_on_torrents(const TorrentOptions& options, const remote::TorrentChange& change) {
    const auto replies = ask_daemons(
        options.rpc, [&](remote::Rpc& client) { return apply_change(client, options.torrents, change); });
    nlohmann::json list = nlohmann::json::array();
    for (const remote::TorrentRow& row : all_rows(replies)) {
        list.push_back(with_host(
            {{"id", row.id}, {"name", row.name}, {"info_hash", row.hash}, {"result", row.result}}, row.host));
        if (!options.json)
            fmt::print("{}{} {} {}\n", host_prefix(row.host), row.result, row.id, printable(row.name));
        warn_about_replaced_files(row);
        if (!row.kept.empty()) print_warning(host_prefix(row.host) + printable(row.kept));
    }
    if (options.json) {
        print_json(change.is_for_daemon() ? change.arguments : list);
    } else if (change.is_for_daemon()) {
        for (const auto& [host, rows] : replies.answers)
            fmt::print("{}changed the daemon's rate limits\n", host_prefix(host));
    }
    finish(replies);
}

struct ChangeOptions : TorrentOptions {
    remote::TorrentChange change;
};

void run_change(const ChangeOptions& options) {
    act_on_torrents(options, options.change);
}

/// A command that sends the same request whatever its options are.
CLI::App& add_change(CLI::App& app, const std::string& name, const std::string& description,
                     remote::TorrentChange change) {
    auto [command, options] = add_command(app, name, description, run_change);
    options.change = std::move(change);
    add_torrent_arguments(command, options.torrents, true);
    add_rpc_options(command, options.rpc, options.json);
    return command;
}

struct VerifyOptions : TorrentOptions {
    bool wait = false;
};

void run_verify(const VerifyOptions& options) {
    if (!options.wait) return act_on_torrents(options, remote::verification());
    report_audit(audit(daemons_of(options.rpc), options.torrents), options.json);
}

struct RemoveOptions : TorrentOptions {
    bool delete_content = false;
};

void run_remove(const RemoveOptions& options) {
    act_on_torrents(options, remote::removal(options.delete_content));
}

struct LimitOptions : TorrentOptions {
    remote::RateLimits limits;
    std::optional<int> priority;
};

void run_limit(const LimitOptions& options) {
    if (options.priority && options.torrents.empty())
        throw Error(ExitCode::kUsage, "--priority", "no torrent was specified",
                    "pass a torrent's name or label, or 'all'");
    act_on_torrents(options, limit_change(options.torrents, options.limits, options.priority));
}

}  // namespace

void setup_pause(CLI::App& app) {
    add_change(app, "pause", "Pause torrents", {"torrent-stop", "paused"})
        .alias("stop")
        ->footer("Examples:\n  shoal pause 3\n  shoal pause nightly --rpc node1 --rpc node2");
}

void setup_resume(CLI::App& app) {
    add_change(app, "resume", "Resume paused torrents", {"torrent-start", "resumed"})
        .alias("start")
        ->footer("Examples:\n  shoal resume all\n  shoal resume model.bin");
}

void setup_verify(CLI::App& app) {
    auto [command, options] =
        add_command(app, "verify", "Recheck the content of torrents against their hashes", run_verify);
    add_torrent_arguments(command, options.torrents, true);
    command.add_flag("--wait", options.wait, "Wait for the result, and exit with 6 if something is damaged");
    add_rpc_options(command, options.rpc, options.json);
    command.footer("Examples:\n  shoal verify 3 7\n  shoal verify all --wait");
}

void setup_remove(CLI::App& app) {
    auto [command, options] =
        add_command(app, "remove", "Remove torrents from the daemon, keeping their content", run_remove);
    command.alias("rm");
    add_torrent_arguments(command, options.torrents, true);
    command.add_flag("--delete-content", options.delete_content, "Also delete the content");
    add_rpc_options(command, options.rpc, options.json);
    command.footer("Examples:\n  shoal remove 3 --delete-content\n  shoal remove 5f3a09 --rpc @hosts.txt");
}

void setup_limit(CLI::App& app) {
    auto [command, options] =
        add_command(app, "limit", "Set rate limits of torrents or the daemon, or a priority", run_limit);
    command
        .add_option("TORRENT", options.torrents,
                    "ID, name, label, info-hash or hash prefix, or 'all'; each torrent gets the limits "
                    "separately. Without a torrent, the limits apply to the whole daemon")
        ->type_name(kDaemonsTorrent);
    add_limit_options(command, options.limits);
    add_priority_option(command, options.priority);
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n  shoal limit 3 --up 20MB/s\n"
        "  shoal limit urgent.bin --priority high");
}

}  // namespace shoal::client
