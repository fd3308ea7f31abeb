#include "client/channels/init/fleet_setup.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/fleet/operator_files.hpp"
#include "client/output/print.hpp"
#include "common/fleet/fleet_file.hpp"

namespace shoal::client {
namespace {

struct InitOptions {
    std::vector<std::string> trackers;
    std::filesystem::path directory = fleet::kDefaultDirectory;
    bool add_secret = false;
    bool retire_secrets = false;
    std::string admit;
    std::string revoke;
    std::optional<bool> tls;
    bool json = false;
};

/// Returns what was done and what comes next, or nothing if no option asks for a change.
std::optional<std::string> change_fleet(const InitOptions& options, const std::filesystem::path& path) {
    constexpr const char* kDistribute = "Next, copy the file to the trackers and all hosts";
    if (options.add_secret)
        return fmt::format("{} now has {} secrets.\n{}, and then run 'shoal init --retire-secrets'.\n",
                           path.string(), add_secret(path), kDistribute);
    if (options.retire_secrets)
        return fmt::format("{} now has only its newest secret ({} retired).\n{}.\n", path.string(),
                           retire_secrets(path), kDistribute);
    if (!options.admit.empty())
        return fmt::format("The client is admitted. Its announce URL is in {}.\n{}.\n",
                           admit_client(path, options.admit).string(), kDistribute);
    if (options.tls && options.trackers.empty() && std::filesystem::exists(path)) {
        set_fleet_tls(path, *options.tls);
        return fmt::format(
            "{}\n{}. Hosts with the old file cannot connect to those with the new one.\n",
            *options.tls ? "Peer connections now use TLS. The trackers and hosts need a version after 0.2.0."
                         : "Peer connections no longer use TLS.",
            kDistribute);
    }
    if (options.revoke.empty()) return std::nullopt;
    revoke_client(path, options.revoke);
    return fmt::format("The client is no longer admitted.\n{}.\n", kDistribute);
}

std::string first_steps(const std::filesystem::path& path) {
    const bool is_default = path.parent_path() == fleet::kDefaultDirectory;
    return fmt::format(
        "Created {0} for the trackers and hosts.\n"
        "Created {1} with your keys and tokens. Hosts must not get it.\n"
        "Next steps:\n"
        "  scp {0} HOST:{2}/    # for each tracker and host\n"
        "  {3}shoal publish CHANNEL PATH    # here\n"
        "  shoal follow CHANNEL    # on each host\n",
        path.string(), OperatorFiles(path).directory.string(), fleet::kDefaultDirectory,
        is_default ? "" : "SHOAL_FLEET=" + path.string() + " ");
}

void run_init(const InitOptions& options) {
    const std::filesystem::path path = (options.directory / fleet::kFileName).lexically_normal();
    std::optional<std::string> report = change_fleet(options, path);
    if (!report) {
        if (options.trackers.empty())
            throw Error(ExitCode::kUsage, "--tracker", "it is required for a new fleet",
                        "write it like http://10.0.0.1:6969/announce");
        create_fleet(std::filesystem::absolute(path), options.trackers, options.tls.value_or(false));
        report = first_steps(path);
    }
    if (!options.json) return fmt::print("{}", *report);
    const fleet::FleetFile file = fleet::read_fleet_file(path);
    nlohmann::ordered_json clients = nlohmann::ordered_json::array();
    for (const fleet::StandardClient& client : file.clients)
        clients.push_back({{"name", client.name}, {"address", client.address.to_string()}});
    print_json(nlohmann::ordered_json{{"file", path.string()},
                                      {"operator", OperatorFiles(path).directory.string()},
                                      {"trackers", file.trackers},
                                      {"secrets", file.secrets.size()},
                                      {"clients", clients},
                                      {"tls", file.tls}});
}

}  // namespace

void setup_init(CLI::App& app) {
    auto [command, options] =
        add_command(app, "init", "Create or change a fleet file, which keeps outsiders out", run_init);
    std::vector<CLI::Option*> actions{add_value(command, "-t,--tracker,--announce", options.trackers, "URL",
                                                "Create a fleet with this tracker; repeatable")};
    add_value(command, "-o,--output", options.directory, "DIR", "Directory of fleet.toml and operator/")
        ->check(not_empty())
        ->default_str(std::string(fleet::kDefaultDirectory));
    actions.push_back(command
                          .add_flag_function(
                              "--tls,!--no-tls",
                              [&tls = options.tls](std::int64_t count) { tls = count > 0; },
                              "Encrypt the peer connections of a new or an existing fleet")
                          ->configurable(false));
    for (CLI::Option* change :
         {command.add_flag("--add-secret", options.add_secret, "Add a new secret, which starts a rotation"),
          command.add_flag("--retire-secrets", options.retire_secrets, "Remove all secrets but the newest"),
          add_value(command, "--admit", options.admit, "NAME=ADDRESS", "Admit a standard BitTorrent client")
              ->check(not_empty()),
          add_value(command, "--revoke", options.revoke, "NAME", "Remove an admitted client")
              ->check(not_empty())}) {
        change->configurable(false);
        for (CLI::Option* other : actions) change->excludes(other);
        actions.push_back(change);
    }
    command.add_flag("--json", options.json, "Print the result as JSON");
    command.footer(
        "Examples:\n  shoal init --tracker http://10.0.0.1:6969/announce\n"
        "  shoal init --admit nas=10.0.0.50");
}

}  // namespace shoal::client
