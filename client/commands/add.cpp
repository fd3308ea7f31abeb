#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/print.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

struct AddCommand : TorrentOptions {
    remote::AddOptions add;
    TorrentListOptions list;
};

json failure_json(const std::string& torrent, const std::string& why) {
    return {{"source", torrent}, {"error", why}};
}

json to_json(const remote::Added& added) {
    if (!added.refused.empty()) return failure_json(added.torrent, added.refused);
    return {{"source", added.torrent},
            {"id", added.id},
            {"name", added.name},
            {"info_hash", added.hash},
            {"duplicate", added.duplicate}};
}

void run_add(const AddCommand& options) {
    remote::AddOptions add = options.add;
    add.torrents = listed_torrents(options.torrents, options.list);
    const bool single = add.torrents.size() == 1;
    json list = json::array();
    std::size_t failed = 0;
    // One alone fails as the command does. Of several each is its own, and the others are added.
    const auto fail = [&](const Error& error, bool alone) {
        if (alone && options.json) print_json(list);
        if (alone) throw Error(error);
        ++failed;
        print_error(error.what());
    };
    const auto calls = add_requests(add, [&](const std::string& torrent, const Error& error) {
        list.push_back(failure_json(torrent, error.what()));
        fail(error, single);
    });
    const auto replies =
        ask_daemons(options.rpc, [&](remote::Rpc& client) { return add_torrents(client, calls); });
    for (const auto& [host, added] : replies.answers) {
        for (const remote::Added& one : added) {
            list.push_back(with_host(to_json(one), host));
            if (!one.refused.empty())
                fail(Error(ExitCode::kFailed, host_prefix(host) + one.refused, ""), single && host.empty());
            else if (!options.json)
                fmt::print("{}{} {} {}\n", host_prefix(host), one.duplicate ? "already present" : "added",
                           one.id, printable(one.name));
        }
    }
    if (options.json) print_json(list);
    finish(replies);
    if (failed == 0) return;
    const std::size_t asked = add.torrents.size() * replies.answers.size();
    throw Error(ExitCode::kFailed, fmt::format("{} of {}", failed, count_of(asked, "torrent")),
                "could not be added", "see above");
}

}  // namespace

void setup_add(CLI::App& app) {
    auto [command, options] = add_command(app, "add", "Add torrents to the daemon", run_add);
    command.add_option("TORRENT", options.torrents,
                       "A .torrent file, URL or magnet link; also a directory of .torrent files. Files are "
                       "read on this host, and the daemon fetches URLs");
    add_torrent_list_options(command, options.list);
    add_torrent_options(command, options.add);
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command, {"--from-list", "--dir", "--paused", "--priority", "--label", "--files", "--reuse",
                           "--force", "--rpc", "--json"});
    command.footer(
        "Examples:\n  shoal add model.torrent --dir /srv/models --label nightly\n"
        "  shoal add manifests/ --dir /srv/clips --rpc @hosts.txt");
}

}  // namespace shoal::client
