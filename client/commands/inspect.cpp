#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/print.hpp"
#include "client/output/top_screen.hpp"
#include "client/output/torrent_report.hpp"
#include "client/remote/row_order.hpp"
#include "client/remote/torrent_match.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

struct ListOptions : TorrentOptions {
    remote::ListFilter filter;
    std::string order = "id";
    std::size_t first = 1;
    std::size_t most = 0;  ///< 0: all
    bool for_completion = false;
};

void run_list(const ListOptions& options) {
    const auto replies = ask_daemons(options.rpc, [&](remote::Rpc& client) {
        const auto detail = options.json ? remote::RowDetail::kUsual : remote::RowDetail::kTable;
        return remote::filtered(find_torrents(client, options.torrents, detail), options.filter);
    });
    remote::Rows rows = all_rows(replies);
    const std::size_t found = rows.size();
    if (options.order != "id") remote::order_rows(rows, options.order);
    rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(std::min(options.first - 1, found)));
    if (options.most > 0 && rows.size() > options.most) rows.resize(options.most);
    const bool cut = found > 0 || !options.filter.labels.empty() || !options.filter.states.empty();
    if (options.for_completion) {
        for (const remote::TorrentRow& row : rows) fmt::print("{}\t{}\n", row.id, printable(row.name));
    } else if (options.json) {
        print_json(rows_json(rows));
    } else if (!rows.empty()) {
        print_table(torrent_table(rows, std::time(nullptr)));
        if (rows.size() < found)
            fmt::print("{} to {} of {}\n", options.first, options.first + rows.size() - 1, found);
    } else {
        fmt::print("{}\n", cut ? "no matching torrents" : "no torrents; add one with 'shoal add'");
    }
    finish(replies);
}

void run_status(const TorrentOptions& options) {
    if (options.torrents.empty()) {
        const auto replies = ask_daemons(options.rpc, &remote::daemon_state);
        show_daemons(replies, options.json);
        return finish(replies);
    }
    const auto replies = ask_daemons(options.rpc, [&](remote::Rpc& client) {
        return find_torrents(client, options.torrents, remote::RowDetail::kSlow);
    });
    const remote::Rows rows = all_rows(replies);
    if (options.json) print_json(rows_json(rows, true));
    for (std::size_t i = 0; i < rows.size() && !options.json; ++i) {
        if (i > 0) fmt::print("\n");
        show_torrent(rows[i]);
    }
    finish(replies);
}

struct TopOptions : TorrentOptions {
    std::chrono::milliseconds interval = std::chrono::seconds(1);
    bool once = false;
    std::string order = "activity";
};

void run_top(const TopOptions& options) {
    const auto all = [](remote::Rpc& client) { return find_torrents(client, {}); };
    if (!options.once)
        return watch_torrents({options.order, 0}, options.interval,
                              [&] { return ask_each(options.rpc, all); });
    const auto replies = ask_daemons(options.rpc, all);
    fmt::print("{}", top_screen(all_rows(replies), {terminal_width(), 0}, {}, {options.order, 0}));
    finish(replies);
}

void add_sort_option(CLI::App& command, std::string& order) {
    command
        .add_option("--sort", order, fmt::format("Sort order: {}", fmt::join(remote::order_words(), ", ")))
        ->type_name("WORD")
        ->check(known_word("order", remote::order_words()))
        ->capture_default_str();
}

}  // namespace

void setup_list(CLI::App& app) {
    auto [command, options] = add_command(app, "list", "List the daemon's torrents", run_list);
    command.alias("ls");
    add_torrent_arguments(command, options.torrents, false);
    add_value(command, "--label", options.filter.labels, "WORD",
              "Show only torrents with this label; repeatable");
    command
        .add_option("--state", options.filter.states,
                    fmt::format("Show only torrents in this state; repeatable. The states are {}",
                                fmt::join(remote::state_words(), ", ")))
        ->type_name("STATE")
        ->check(known_word("state", remote::state_words()))
        ->allow_extra_args(false);
    add_sort_option(command, options.order);
    add_value(command, "--limit", options.most, "N", "Show at most this many torrents")
        ->check(CLI::PositiveNumber.description(""));
    add_value(command, "--from", options.first, "N", "Start at this row, counted from 1")
        ->check(CLI::PositiveNumber.description(""));
    command
        .add_flag("--for-completion", options.for_completion,
                  "Print only IDs and names, for shell completion")
        ->configurable(false)
        ->group("");  // for shells, not for people
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n  shoal list --state error --rpc @hosts.txt\n"
        "  shoal list --sort size --limit 20\n"
        "  shoal list --label nightly --json --rpc unix:/run/shoal/control.sock");
}

void setup_status(CLI::App& app) {
    auto [command, options] =
        add_command(app, "status", "Show the status of the daemon, or details of torrents", run_status);
    add_torrent_arguments(command, options.torrents, false);
    add_rpc_options(command, options.rpc, options.json);
    command.footer("Examples:\n  shoal status\n  shoal status 3");
}

void setup_top(CLI::App& app) {
    auto [command, options] =
        add_command(app, "top", "Show a live view of torrents (keys: q, n, p, s)", run_top);
    add_duration(command, "--interval", options.interval, "Refresh interval");
    command.add_flag("--once", options.once, "Print all torrents once and exit");
    add_sort_option(command, options.order);
    add_rpc_options(command, options.rpc, options.json);
    command.remove_option(command.get_option("--json"));  // a screen; 'list --json' is for programs
    command.footer(
        "Keys: q quits, n and p show the next and previous page, s changes the order.\n"
        "Examples:\n  shoal top --rpc unix:/run/shoal/control.sock\n"
        "  shoal top --once --rpc @hosts.txt");
}

}  // namespace shoal::client
