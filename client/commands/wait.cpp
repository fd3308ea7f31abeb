#include <climits>

#include "client/channels/publish/named_release.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "client/output/print.hpp"
#include "client/remote/content_wait.hpp"
#include "common/text/printable.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

struct WaitOptions {
    remote::RpcTargets rpc;
    bool json = false;
    std::string name;
    int release = 0;
    std::optional<std::chrono::milliseconds> timeout;
};

/// The info-hash for a manifest's path or URL. The daemon resolves every other name.
std::string name_for_daemon(const std::string& name, const StopSignal& stop) {
    if (!name.ends_with(".torrent") && !fetch::is_http(name)) return name;
    const TorrentSource source =
        load_source(name, FleetAccess().authorizer(), [&stop] { return stop.requested(); });
    return source.magnet.empty() ? manifest::parse_manifest(source.manifest, name).info_hash() : name;
}

void run_wait(const WaitOptions& options) {
    const StopSignal stop;
    const std::vector<remote::RpcAddress> daemons = daemons_of(options.rpc);
    remote::ContentWait wait;
    if (options.timeout) wait.deadline = std::chrono::steady_clock::now() + *options.timeout;
    const ReleaseReference named = ReleaseReference::of_channel(options.name);
    wait.name = name_for_daemon(named.channel, stop);
    wait.release = std::max(options.release, static_cast<int>(named.number));
    wait.on_waiting = [&wait](const std::string& why) {
        constexpr std::size_t kMaxLength = 1000;
        print_error(printable(wait.label + ": waiting: " + why, kMaxLength));
    };
    nlohmann::json results = nlohmann::json::array();
    for (const remote::RpcAddress& daemon : daemons) {
        const std::string host = daemons.size() > 1 ? daemon.name : "";
        wait.label = host_prefix(host) + options.name;
        nlohmann::json result = wait_for_content(daemon, wait, stop);
        if (!options.json) fmt::print("{}{}\n", host_prefix(host), result.at("path").get<std::string>());
        result.erase("state");
        result.erase("progress");
        results.push_back(with_host(std::move(result), host));
    }
    if (options.json) print_json(daemons.size() > 1 ? results : results.front());
}

}  // namespace

void setup_wait(CLI::App& app) {
    auto [command, options] =
        add_command(app, "wait", "Wait until a torrent or channel is ready, and print its path", run_wait);
    command
        .add_option("NAME", options.name,
                    "A channel, or a torrent's name, ID, info-hash, magnet link or .torrent file; the daemon "
                    "need not have it yet")
        ->check(not_empty())
        ->required();
    add_duration(command, "--timeout", options.timeout,
                 "Fail after this long (exit code 4); 0 checks once. By default there is no limit");
    add_value(command, "--release", options.release, "N",
              "Wait for this release of a channel, or a later one")
        ->check(CLI::Range(1, INT_MAX));
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command, {"--timeout", "--release", "--json", "--rpc"});
    command.footer(
        "Examples:\n  shoal wait model.bin --timeout 1h\n"
        "  shoal wait llm/prod --release 7");
}

}  // namespace shoal::client
