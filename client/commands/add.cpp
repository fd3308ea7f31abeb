#include "client/channels/publish/named_release.hpp"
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
    json result{{"source", added.torrent},
                {"id", added.id},
                {"name", added.name},
                {"info_hash", added.hash},
                {"duplicate", added.duplicate}};
    if (!added.merged) return result;
    json ignored = json::array();
    for (const auto& [url, why] : added.merged->ignored) ignored.push_back({{"url", url}, {"why", why}});
    result["merged"] = {{"trackers", added.merged->trackers},
                        {"web_seeds", added.merged->web_seeds},
                        {"metadata", added.merged->metadata},
                        {"ignored", ignored}};
    return result;
}

void print_added(const remote::Added& added, const std::string& prefix) {
    fmt::print("{}{} {} {}\n", prefix, added.duplicate ? "already present" : "added", added.id,
               printable(added.name));
    if (!added.merged) return;
    if (added.merged->metadata) fmt::print("{}  merged metadata\n", prefix);
    for (const std::string& url : added.merged->trackers)
        fmt::print("{}  merged tracker {}\n", prefix, printable(url));
    for (const std::string& url : added.merged->web_seeds)
        fmt::print("{}  merged web seed {}\n", prefix, printable(url));
    for (const auto& [url, why] : added.merged->ignored)
        print_warning(fmt::format("{}{} is not used: {}", prefix, printable(url), printable(why)));
}

void run_add(const AddCommand& options) {
    remote::AddOptions add = options.add;
    add.torrents = listed_torrents(options.torrents, options.list);
    for (const std::string& torrent : add.torrents)
        if (auto manifest = manifest_named(torrent, FleetAccess(), print_warning))
            add.manifests[torrent] = std::move(*manifest);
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
                print_added(one, host_prefix(host));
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
    command.add_option(
        "TORRENT", options.torrents,
        "A .torrent file, URL, magnet link or CHANNEL@N; also a directory of .torrent files. Files are "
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
