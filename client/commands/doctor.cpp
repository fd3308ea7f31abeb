

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/doctor/examine.hpp"
#include "client/output/print.hpp"

namespace shoal::client {
namespace {

using doctor::Check;

struct DoctorCommand : doctor::DoctorOptions {
    bool json = false;
};

void run_doctor(const DoctorCommand& options) {
    doctor::DoctorOptions complete = options;
    complete.rpc = with_service_credentials(options.rpc);
    const std::vector<Check> checks = examine(complete);
    Table table({{""}, {"CHECK"}, wrapped_column("FOUND")});
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    std::size_t failed = 0;
    for (const Check& check : checks) {
        const bool fails = check.state == Check::State::kFail;
        const char* const state = fails ? "fail" : check.state == Check::State::kWarn ? "warn" : "ok";
        if (fails) ++failed;
        list.push_back(
            {{"check", check.name}, {"state", state}, {"found", check.found}, {"advice", check.advice}});
        table.add({fails ? "FAIL" : state, check.name, check.found});
        if (!check.advice.empty()) table.add({"", "", "-> " + check.advice});
    }
    if (options.json)
        print_json(nlohmann::ordered_json{{"ok", failed == 0}, {"checks", list}});
    else
        print_table(table);
    if (failed > 0) {
        throw Error(ExitCode::kFailed, "doctor", fmt::format("{} of {} checks failed", failed, checks.size()),
                    options.json ? "" : "see above");
    }
}

}  // namespace

void setup_doctor(CLI::App& app) {
    auto [command, options] =
        add_command(app, "doctor", "Check this host, trackers, web seeds and DHT nodes", run_doctor);
    command.add_option("TORRENT", options.torrent,
                       "A .torrent file, URL or magnet link; its trackers, web seeds and DHT nodes are "
                       "checked, and so is the free space that it needs");
    add_value(command, "--tracker", options.trackers, "URL", "Also check this tracker; repeatable");
    add_value(command, "--dht-bootstrap", options.dht_nodes, "HOST:PORT",
              "Also check this DHT node; repeatable");
    add_endpoints(
        command, "--listen", options.listen,
        "Peer address and port to check and to announce from; repeatable; default: all addresses, port 6881");
    add_peers_from(command, options.peers_from, "Network to which the download limits its peers; repeatable");
    add_value(command, "--to", options.target, "DIR",
              "Download directory to check; the local daemon's if the default is mounted read-only")
        ->check(not_empty())
        ->default_str(".");
    command
        .add_option_function<std::string>(
            "--profile",
            [&network = options.network](const std::string& name) { network = parse_network(name); },
            "Network profile of the download; internet forbids some URLs")
        ->check(CLI::IsMember({"fleet", "wan", "internet"}))
        ->default_str("fleet");
    add_fleet_option(command, options.fleet);
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command,
                 {"--tracker", "--dht-bootstrap", "--listen", "--to", "--profile", "--rpc", "--json"});
    command.footer(
        "The exit code is 1 if a check failed, and otherwise 0, even with warnings.\n"
        "Examples:\n  shoal doctor model.torrent --to /srv/models\n"
        "  shoal doctor --tracker http://tracker:6969/announce --listen :6881");
}

}  // namespace shoal::client
