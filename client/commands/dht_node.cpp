#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"

namespace shoal::client {
namespace {

/// A node of a private DHT (BEP 5) without any content.
void run_dht_node(const CommonOptions& options) {
    run_job(options, [&](Job& job) {
        SessionProfile profile = options.profile;
        profile.lsd = false;
        profile.socket_for_each_address = true;
        const std::unique_ptr<Swarm> swarm = open_swarm(profile);
        while (!job.stop.requested()) {
            for (const Event& event : swarm->wait(std::chrono::seconds(1), job.stop.file_descriptor())) {
                require_listeners(event, profile);
                job.report.listening(event);
            }
        }
    });
}

}  // namespace

void setup_dht_node(CLI::App& app) {
    auto [command, options] =
        add_command(app, "dht-node", "Run a bootstrap node for a private DHT", run_dht_node);
    add_endpoints(
        command, "--listen", options.profile.listen,
        "Address and UDP port to listen on; repeatable. Default: all addresses, and port 6881 or a free one");
    add_value(command, "--dht-bootstrap", options.profile.dht_bootstrap, "HOST:PORT",
              "Another DHT node to join; repeatable");
    command.add_flag_callback(
        "--public", [&profile = options.profile] { profile.network = Network::kInternet; },
        "Strangers can reach the port: use the profile internet, which limits the queries of each address");
    command.add_flag("--json", options.json, "Print events as JSON, one per line");
    command.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
    command.footer(
        "Examples:\n  shoal dht-node --listen 10.0.0.1:6881\n"
        "  shoal dht-node --listen 10.0.0.2:6881 --dht-bootstrap 10.0.0.1:6881");
}

}  // namespace shoal::client
