#include "client/commands/add.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "client/commands/add_request.hpp"
#include "client/commands/rpc_options.hpp"
#include "client/commands/torrent_list_options.hpp"
#include "common/base/error.hpp"
#include "common/cli/help.hpp"
#include "common/posix/standard_error.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

struct AddCommandOptions {
    RpcOptions rpc;
    AddOptions add;
    TorrentListOptions list;
};

void print_added(const std::string& host, const Added& added) {
    fmt::print("{}{} {} {}\n", host, added.duplicate ? "was there already" : "added", added.id,
               printable(added.name));
}

json failure_json(const std::string& torrent, const std::string& why) {
    return {{"source", torrent}, {"error", why}};
}

json to_json(const Added& added) {
    if (!added.refused.empty()) return failure_json(added.torrent, added.refused);
    return {{"source", added.torrent},
            {"id", added.id},
            {"name", added.name},
            {"info_hash", added.hash},
            {"duplicate", added.duplicate}};
}

void run_add(AddCommandOptions options) {
    options.add.torrents = listed_torrents(options.add.torrents, options.list);
    const std::size_t asked = options.add.torrents.size();
    json list = json::array();
    const auto print_list = [&] {
        if (options.rpc.json) fmt::print("{}\n", list.dump(2, ' ', false, json::error_handler_t::replace));
    };
    std::size_t failed = 0;
    // One alone fails as the command does. Of several each is its own, and the others are added.
    const auto fail = [&](const Error& error, bool alone) {
        if (alone) print_list();
        std::fflush(stdout);
        if (alone) throw Error(error);
        ++failed;
        write_to_stderr(fmt::format("shoal: {}\n", error.what()));
    };
    const std::vector<AddCall> calls =
        add_requests(options.add, [&](const std::string& torrent, const Error& error) {
            list.push_back(failure_json(torrent, error.what()));
            fail(error, asked == 1);
        });
    const auto replies = ask_daemons<std::vector<Added>>(
        options.rpc, [&](remote::RpcClient& client) { return add_torrents(client, calls); });
    if (!any_answer(replies)) return finish(replies);
    for (const auto& reply : replies) {
        const std::string host = host_prefix(replies, reply);
        for (const Added& one : reply.answer.value_or(std::vector<Added>())) {
            list.push_back(to_json(one));
            if (replies.size() > 1) list.back()["host"] = reply.host;
            if (!one.refused.empty())
                fail(Error(ExitCode::kFailed, host + one.refused, ""), asked * replies.size() == 1);
            else if (!options.rpc.json)
                print_added(host, one);
        }
    }
    print_list();
    finish(replies);
    if (failed > 0) {
        std::fflush(stdout);
        throw Error(ExitCode::kFailed,
                    fmt::format("{} of {}", failed, count_of(asked * replies.size(), "torrent")),
                    "could not be added", "see above");
    }
}

}  // namespace

void setup_add(CLI::App& app) {
    auto options = std::make_shared<AddCommandOptions>();
    CLI::App* command = app.add_subcommand("add", "Give the daemon torrents");
    command->add_option("TORRENT", options->add.torrents,
                        "A .torrent file of this machine or a folder of them, an http(s) URL that the daemon "
                        "fetches, or a magnet link");
    add_torrent_list_options(*command, options->list);
    add_torrent_options(*command, options->add);
    add_rpc_options(*command, options->rpc);
    show_in_help(*command, {"--from-list", "--dir", "--paused", "--priority", "--label", "--files", "--reuse",
                            "--force", "--rpc", "--json"});
    command->footer(
        "Examples:\n  shoal add model.torrent --dir /srv/models --label nightly\n"
        "  shoal add manifests/ --dir /srv/clips --rpc @hosts.txt");
    command->callback([options] { run_add(*options); });
}

}  // namespace shoal::client
