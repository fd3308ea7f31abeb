#include "client/channels/init/fleet_setup.hpp"
#include "client/channels/init/tracker_address.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/fleet/operator_files.hpp"
#include "client/output/print.hpp"
#include "common/base/env_variable.hpp"
#include "common/fleet/fleet_file.hpp"
#include "common/fleet/watched_fleet.hpp"

namespace shoal::client {
namespace {

struct InitOptions {
    std::vector<std::string> trackers;
    std::filesystem::path directory;
    bool add_secret = false;
    bool retire_secrets = false;
    bool replace_tokens = false;
    std::string admit;
    std::string publisher;
    std::string revoke;
    std::optional<bool> tls;
    bool json = false;
};

/// Returns what was done and what comes next, or nothing if no option asks for a change.
std::optional<std::string> change_fleet(const InitOptions& options, const std::filesystem::path& path) {
    constexpr const char* kDistribute =
        "Next, copy the file to the trackers and all hosts, as 'shoal fleet join' does";
    if (options.add_secret)
        return fmt::format("{} now has {} secrets.\n{}, and then run 'shoal init --retire-secrets'.\n",
                           path.string(), add_secret(path), kDistribute);
    if (options.retire_secrets)
        return fmt::format("{} now has only its newest secret ({} retired).\n{}.\n", path.string(),
                           retire_secrets(path), kDistribute);
    if (options.replace_tokens) {
        replace_tokens(path);
        return fmt::format(
            "{} now has a new admin.token and read.token.\n{}. Each accepts the old tokens until then.\n",
            OperatorFiles(path).directory.string(), kDistribute);
    }
    if (!options.admit.empty())
        return fmt::format("The client is admitted. Its announce URL is in {}.\n{}.\n",
                           admit_client(path, options.admit).string(), kDistribute);
    if (!options.publisher.empty())
        return fmt::format(
            "Created {}, with which a job can only publish.\nA tracker on another machine needs a "
            "new copy of {}.\n",
            add_publisher(path, options.publisher).string(), path.string());
    if (options.tls && options.trackers.empty() && std::filesystem::exists(path)) {
        set_fleet_tls(path, *options.tls);
        return fmt::format("{}\n{}. Hosts with the old file cannot connect to those with the new one.\n",
                           *options.tls ? "The fleet now uses TLS."
                                        : "The fleet now sends its content and tokens in plain text.",
                           kDistribute);
    }
    if (options.revoke.empty()) return std::nullopt;
    revoke(path, options.revoke);
    return fmt::format("{} is no longer admitted.\n{}.\n", options.revoke, kDistribute);
}

std::string first_steps(const std::filesystem::path& path) {
    return fmt::format(
        "Created {} for the trackers and hosts.\n"
        "Created {} with your keys and tokens. Hosts must not get it.\n"
        "Next steps:\n{}"
        "  shoal fleet join --hosts HOSTS --follow CHANNEL\n"
        "  shoal publish CHANNEL PATH\n",
        path.string(), OperatorFiles(path).directory.string(),
        path == fleet::default_fleet_path() || path == env_variable({"SHOAL_FLEET"})
            ? ""
            : fmt::format("  export SHOAL_FLEET={}\n", std::filesystem::absolute(path).string()));
}

std::filesystem::path path_to_init(const InitOptions& options) {
    if (!options.directory.empty()) return (options.directory / fleet::kFileName).lexically_normal();
    const std::string variable = env_variable({"SHOAL_FLEET"});
    return variable.empty() || variable == "none" ? fleet::writable_fleet_path()
                                                  : std::filesystem::path(variable);
}

void run_init(const InitOptions& options) {
    const std::filesystem::path path = path_to_init(options);
    std::optional<std::string> report = change_fleet(options, path);
    if (!report) {
        const std::vector<std::string> trackers =
            options.trackers.empty() ? std::vector{own_tracker_url()} : options.trackers;
        create_fleet(std::filesystem::absolute(path), trackers, options.tls.value_or(true));
        for (const std::string& tracker : trackers)
            if (is_loopback_tracker(tracker))
                print_warning(
                    tracker +
                    ": only this machine can reach that tracker; a fleet of several needs another address");
        report =
            (options.trackers.empty() ? "The tracker will be " + trackers.front() + ", on this machine.\n"
                                      : "") +
            first_steps(path);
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
    std::vector<CLI::Option*> actions{
        add_value(command, "-t,--tracker", options.trackers, "URL",
                  "Create a fleet with this tracker; repeatable. The default is port 6969 of this machine")};
    add_value(command, "-o,--output", options.directory, "DIR",
              "Directory of fleet.toml and operator/; default: that of SHOAL_FLEET, else /etc/shoal, or "
              "~/.config/shoal if you may not write there")
        ->check(not_empty());
    actions.push_back(
        command
            .add_flag_function(
                "--tls,!--no-tls", [&tls = options.tls](std::int64_t count) { tls = count > 0; },
                "Whether a new or an existing fleet encrypts its connections; it does by default")
            ->configurable(false));
    for (CLI::Option* change :
         {command.add_flag("--add-secret", options.add_secret, "Add a new secret, which starts a rotation"),
          command.add_flag("--retire-secrets", options.retire_secrets, "Remove all secrets but the newest"),
          command.add_flag("--replace-tokens", options.replace_tokens, "Replace the admin and read tokens"),
          add_value(command, "--admit", options.admit, "NAME=ADDRESS", "Admit a standard BitTorrent client")
              ->check(not_empty()),
          add_value(command, "--publish-token", options.publisher, "NAME",
                    "Make a token that can only publish")
              ->check(not_empty()),
          add_value(command, "--revoke", options.revoke, "NAME", "Remove such a client or token")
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
