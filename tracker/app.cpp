#include "tracker/app.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "common/base/log.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/cli/run_cli.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "tracker/config.hpp"
#include "tracker/options.hpp"
#include "tracker/service.hpp"

namespace shoal::tracker {
namespace {

constexpr const char* kServing = "Serving";
constexpr const char* kAccess = "Access and limits";
constexpr const char* kAnswers = "Announce responses";
constexpr const char* kOperator = "Administration";

void add_file(CLI::App& app, const std::string& name, std::optional<std::filesystem::path>& file,
              const std::string& help, const char* group) {
    app.add_option_function<std::string>(
           name, [&file](const std::string& text) { file = text; }, help)
        ->type_name("FILE")
        ->check(not_empty())
        ->group(group);
}

template <class Number>
void add_number(CLI::App& app, const std::string& name, Number& number, const std::string& help,
                const char* group) {
    app.add_option(name, number, help)->type_name("N")->capture_default_str()->group(group);
}

void add_serving(CLI::App& app, Config& config) {
    add_endpoints(app, "--listen", config.listen,
                  "Listen address for HTTP and UDP; repeatable; port 0 picks a free port (default: "
                  "0.0.0.0:6969, and [::]:6969 if IPv6 is available)")
        ->group(kServing);
    app.add_option("--db", config.database,
                   "Database file; ':memory:' disables persistence (default: swarms.db in $STATE_DIRECTORY "
                   "if that is set, otherwise shoal-tracker.db)")
        ->type_name("FILE")
        ->group(kServing);
    app.add_option_function<std::string>(
           "--shared", [&config](const std::string& text) { config.shared = text; },
           "Share swarms with other trackers through Redis: redis://[:PASSWORD@]HOST[:PORT][,...][/DB] or "
           "redis+sentinel://[:PASSWORD@]HOST[:PORT][,...]/NAME[/DB]. Use rediss instead of redis for TLS, "
           "and --shared-file if the URL has a password")
        ->type_name("URL")
        ->group(kServing);
    add_file(
        app, "--shared-file", config.shared_file,
        "File that contains the Redis URL (default: the systemd credential shoal-tracker.shared, if present)",
        kServing);
    add_file(app, "--shared-ca", config.shared_ca,
             "CA certificates (PEM) for verifying a rediss:// server (default: the system's trust store)",
             kServing);
    app.add_flag("--shared-optional", config.shared_optional,
                 "Start even if Redis is unavailable, and share swarms once it is available")
        ->group(kServing);
    app.add_option("--threads", config.threads, "Number of worker threads; 0 means one per core")
        ->check(CLI::Range(0u, 256u))
        ->capture_default_str()
        ->group(kServing);
    app.add_flag("--no-udp", config.no_udp, "Disable the UDP tracker protocol")->group(kServing);
    add_file(app, "--tls-cert", config.tls_certificate, "Serve HTTPS with this certificate chain (PEM)",
             kServing);
    add_file(app, "--tls-key", config.tls_key, "Private key of the certificate (PEM)", kServing);
    add_number(app, "--max-connections", config.max_connections, "Maximum number of open HTTP connections",
               kServing);
    add_size(app, "--max-header-size", config.max_header_size,
             "Maximum size of a request line and its headers")
        ->group(kServing);
    add_duration(app, "--idle-timeout", config.idle_timeout, "Close connections that are idle for this long")
        ->group(kServing);
}

void add_access(CLI::App& app, Config& config) {
    add_file(app, "--fleet", config.fleet, fleet::kOptionHelp, kAccess);
    add_file(
        app, "--allow-list", config.allow_list,
        "Serve only the info-hashes in this file (one on each line) and those registered through the API",
        kAccess);
    add_file(app, "--key-file", config.key_file,
             "Require a key in the announce URL (/announce/KEY); each line of the file is 'KEY NAME' "
             "(default: the systemd credential shoal-tracker.keys, if present)",
             kAccess);
    add_file(app, "--token-file", config.token_file,
             "Require a token to publish or to list a channel's hosts; each line of the file is 'ROLE TOKEN "
             "NAME' (default: the systemd credential shoal-tracker.tokens, if present)",
             kAccess);
    app.add_option("--trusted-proxy", config.trusted_proxies,
                   "Trust X-Forwarded-For from this address or network; repeatable")
        ->type_name("CIDR")
        ->allow_extra_args(false)
        ->group(kAccess);
    app.add_option_function<std::string>(
           "--external-address",
           [&config](const std::string& text) {
               config.external_address = IpAddress::parse(text);
               if (!config.external_address)
                   throw CLI::ValidationError("--external-address", "'" + text + "' is not an IP address");
           },
           "Address of this machine as other machines see it; it replaces the address of peers that announce "
           "from loopback")
        ->type_name("ADDR")
        ->group(kAccess);
    add_number(app, "--max-requests-per-second", config.requests_per_second,
               "Request rate limit for each client address; 0 means no limit", kAccess);
    add_number(app, "--max-swarms", config.max_swarms, "Maximum number of swarms; 0 means no limit", kAccess);
    add_number(app, "--max-total-peers", config.max_total_peers,
               "Maximum number of peers in all swarms; 0 means no limit", kAccess);
    add_number(app, "--max-peers-per-swarm", config.max_peers_per_swarm,
               "Maximum number of peers in one swarm; 0 means no limit", kAccess);
    add_number(app, "--max-peers-per-address", config.max_peers_per_address,
               "Maximum number of peers with the same address in one swarm; 0 means no limit", kAccess);
}

void add_answers(CLI::App& app, Config& config) {
    add_duration(app, "--interval", config.interval, "Announce interval")->group(kAnswers);
    add_duration(app, "--max-interval", config.max_interval,
                 "Maximum announce interval for the seeds of an idle swarm")
        ->group(kAnswers);
    add_number(app, "--numwant", config.numwant, "Default number of peers in a response", kAnswers);
    add_number(app, "--max-peers", config.max_peers, "Maximum number of peers in a response, up to 256",
               kAnswers);
    app.add_option("--site", config.sites,
                   "Define a site; its hosts are preferred as each other's peers; repeatable")
        ->type_name("NAME=CIDR[,CIDR]")
        ->allow_extra_args(false)
        ->group(kAnswers);
    add_number(app, "--site-share", config.site_share,
               "Share of a response that is taken from the peer's own site", kAnswers);
    app.add_option("--tracker-id", config.tracker_id,
                   "ID that clients send back as 'trackerid', so that a load balancer can route each client "
                   "to the same tracker")
        ->type_name("NAME")
        ->group(kAnswers);
}

void add_operator(CLI::App& app, Config& config) {
    app.add_option_function<std::string>(
           "--admin-token", [&config](const std::string& text) { config.admin_token = text; },
           "Admin token, for the page and the API; prefer --admin-token-file")
        ->type_name("TOKEN")
        ->group(kOperator);
    add_file(app, "--admin-token-file", config.admin_token_file,
             "File that contains the admin API token (default: the systemd credential "
             "shoal-tracker.admin-token, if present; a tracker without tokens makes one beside --db)",
             kOperator);
    app.add_option("--log-format", config.log_format, "Log format")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str()
        ->group(kOperator);
    app.add_flag("-v,--verbose", config.verbose, "Log debug messages")->group(kOperator);
    app.add_flag("--check-config", config.check_config, "Validate the configuration and exit")
        ->configurable(false)
        ->group(kOperator);
}

void run(Config& config) {
    log::configure(config.verbose ? log::Level::kDebug : log::Level::kInfo,
                   config.log_format == "json" ? log::Format::kJson : log::Format::kText);
    read_secrets(config);
    if (config.check_config) {
        check_service(config);
        fmt::print("the configuration is valid\n");
    } else {
        run_service(config);
    }
}

}  // namespace

int run_app(int argc, char** argv) {
    Config config;
    // systemd's StateDirectory=, where the program runs as a service.
    if (const char* state = std::getenv("STATE_DIRECTORY"); state != nullptr && *state != '\0')
        config.database = (std::filesystem::path(state) / "swarms.db").string();
    return run_cli(argc, argv, "shoal-tracker", "A small BitTorrent tracker with persistent swarms",
                   [&config](CLI::App& app) {
                       add_serving(app, config);
                       add_access(app, config);
                       add_answers(app, config);
                       add_operator(app, config);
                       show_in_help(
                           app, {"--listen", "--db", "--tls-cert", "--allow-list", "--key-file",
                                 "--external-address", "--interval", "--admin-token-file", "--check-config"});
                       app.footer(
                           "Examples:\n"
                           "  shoal-tracker --listen 0.0.0.0:6969 --db /var/lib/shoal-tracker/swarms.db\n"
                           "  shoal-tracker --config /etc/shoal-tracker/shoal-tracker.toml --check-config");
                       app.callback([&config] { run(config); });
                   });
}

}  // namespace shoal::tracker
