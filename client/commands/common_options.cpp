#include "client/commands/common_options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "client/channels/publish/named_release.hpp"
#include "client/swarm/network_threads.hpp"
#include "common/base/error.hpp"
#include "common/cli/options.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "common/posix/text_file.hpp"

namespace shoal::client {

namespace {

void add_trust_options(CLI::App& command, CommonOptions& options) {
    const char* const trust = "Trust";
    add_peers_from(command, options.profile.peers_from,
                   "Allow only peers in this network; repeatable, and also applies to named peers")
        ->group(trust);
    command
        .add_option_function<std::string>(
            "--encryption",
            [&profile = options.profile](const std::string& text) {
                profile.encryption = text == "required" ? Encryption::kRequired
                                     : text == "off"    ? Encryption::kOff
                                                        : Encryption::kAllowed;
            },
            "Obfuscation of peer connections; it is RC4 without authentication, and does not protect the "
            "data as ssh or TLS would. allowed also accepts plain connections")
        ->check(CLI::IsMember({"required", "allowed", "off"}))
        ->default_str("allowed")
        ->group(trust);
    command
        .add_option("--cert", options.certificate,
                    "This host's certificate for SSL torrents (PEM); the torrent's authority must have "
                    "signed it for the torrent's name or '*'")
        ->type_name("FILE")
        ->check(not_empty())
        ->group(trust);
    command.add_option("--key", options.private_key, "Private key of that certificate (PEM)")
        ->type_name("FILE")
        ->check(not_empty())
        ->group(trust);
}

std::string read_pem(const std::filesystem::path& path, const std::string& what) {
    constexpr std::size_t kMaxBytes = 1u << 20;
    std::string text = read_text_file(path, kMaxBytes);
    if (!text.contains(what + "-----"))
        throw Error(ExitCode::kUsage, path.string(), "it contains no " + what, "a PEM file is needed");
    return text;
}

CLI::Validator at_most(std::size_t bytes) {
    return CLI::Validator(
        [bytes](const std::string& text) {
            return text.size() <= bytes
                       ? std::string()
                       : "is longer than " + std::to_string(bytes) + " bytes, use a shorter one";
        },
        "");
}

}  // namespace

void add_fleet_option(CLI::App& command, FleetAccess& access) {
    command
        .add_option_function<std::string>(
            "--fleet", [&access](const std::string& path) { access = FleetAccess(path); }, fleet::kOptionHelp)
        ->type_name("FILE")
        ->check(not_empty())
        ->group("Trust");
}

void add_sync_option(CLI::App& command, bool& sync) {
    command.add_flag("--sync,!--no-sync", sync,
                     "Flush the content to disk before it gets its final name (default). --no-sync is for "
                     "scratch space, where a power failure may destroy both the old and the new version");
}

void add_common_options(CLI::App& command, CommonOptions& options) {
    const char* const network = "Network";
    command
        .add_option_function<std::string>(
            "--profile",
            [&profile = options.profile](const std::string& name) {
                profile.network = parse_network(name).value_or(profile.network);
            },
            "Kind of network; fleet is one data centre, wan is your hosts at several sites, and internet is "
            "a public swarm (uTP, UPnP, no rationing)")
        ->check(CLI::IsMember({"fleet", "wan", "internet"}))
        ->default_str("fleet")
        ->group(network);
    command
        .add_option("--zone", options.profile.zone,
                    "Name of this host's rack, availability zone or site, which imports about one copy; "
                    "by default Slurm's switch or the subnet")
        ->type_name("NAME")
        ->check(at_most(kMaxZoneLength))
        ->group(network);
    add_endpoints(command, "--listen", options.profile.listen,
                  "Address and port to accept peers on; repeatable. Port 0 is any free port. The default is "
                  "all addresses, with port 6881 or a free one")
        ->group(network);
    command
        .add_option("--peer", options.peers, "Connect to this peer at once; repeatable, and needs no tracker")
        ->type_name("HOST:PORT")
        ->allow_extra_args(false)
        ->group(network);
    add_rate(command, "--limit-up", options.profile.limit_up, "Maximum upload rate")->group(network);
    add_rate(command, "--limit-down", options.profile.limit_down, "Maximum download rate")->group(network);
    command
        .add_flag("--yield", options.profile.yields,
                  "Slow down while other programs need the link, the processor or the disk")
        ->group(network);
    command
        .add_option("--network-threads", options.profile.network_threads,
                    "Divide large torrents between this many network threads; the default depends on the "
                    "cores and the link speed")
        ->type_name("N")
        ->check(CLI::Range(1, kMaxNetworkThreads))
        ->group(network);
    command
        .add_option("--extra-ports", options.profile.first_extra_port,
                    "First of the consecutive TCP ports on which those threads listen; by default they use "
                    "any free ports")
        ->type_name("PORT")
        ->check(CLI::Range(1, 65536 - kMaxNetworkThreads))
        ->group(network);
    command.add_flag("--no-dht", options.no_dht, "Do not use the DHT")->group(network);
    command.add_flag("--no-lsd", options.no_lsd, "Do not find peers by multicast on the local network")
        ->group(network);
    command.add_flag("--no-pex", options.no_pex, "Do not exchange peer addresses with other peers")
        ->group(network);
    command
        .add_option("--dht-bootstrap", options.profile.dht_bootstrap,
                    "Node through which to join the DHT; repeatable. There is no default")
        ->type_name("HOST:PORT")
        ->allow_extra_args(false)
        ->group(network);
    add_fleet_option(command, options.fleet);
    add_trust_options(command, options);
    command.add_flag("--json", options.json, "Print one JSON object per line on standard output");
    command.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
}

CLI::Validator not_negative() {
    return CLI::Validator(
        [](const std::string& text) {
            return text.starts_with('-') ? "'" + text + "' is negative: write 0 or more" : std::string();
        },
        "");
}

SessionProfile session_profile(const CommonOptions& options, bool origin) {
    SessionProfile profile = options.profile;
    if (!profile.membership) profile.membership = options.fleet.membership();
    profile.dht = !options.no_dht && !profile.membership;
    profile.lsd = !options.no_lsd && !profile.membership;
    if (profile.membership && !options.no_dht && !profile.dht_bootstrap.empty())
        throw Error(ExitCode::kUsage, "--dht-bootstrap",
                    "a closed fleet does not use the DHT, which reveals info-hashes",
                    "remove the option, or set SHOAL_FLEET=none to work outside the fleet");
    profile.pex = !options.no_pex;
    profile.origin = origin;
    const auto is_extra = [&](int port) {
        return profile.first_extra_port != 0 && port >= profile.first_extra_port &&
               port < profile.first_extra_port + network_threads(profile);
    };
    if (profile.listen.empty() ? is_extra(kDefaultPort)
                               : std::ranges::any_of(profile.listen, is_extra, &Endpoint::port))
        throw Error(ExitCode::kUsage, "--extra-ports", "the range includes the port of --listen",
                    "choose another first port");
    if (options.certificate.empty() != options.private_key.empty()) {
        throw Error(ExitCode::kUsage, "--cert and --key", "both are required", "name both files");
    }
    if (!options.certificate.empty()) {
        profile.certificate = read_pem(options.certificate, "CERTIFICATE");
        profile.private_key = read_pem(options.private_key, "PRIVATE KEY");
    }
    return profile;
}

webseed::Rules web_seed_rules(const SessionProfile& profile) {
    return {profile.peers_from, !network_profile(profile.network).trusts_manifests};
}

CLI::Option* add_peers_from(CLI::App& command, std::vector<IpNetwork>& networks, const std::string& help) {
    const auto parse = [&networks](const std::vector<std::string>& texts) {
        networks.clear();
        for (const std::string& text : texts) {
            const auto network = IpNetwork::parse(text);
            if (!network)
                throw CLI::ValidationError(
                    "--peers-from", "'" + text + "' is not understood, write it like 10.0.0.0/8 or fd00::/8");
            networks.push_back(*network);
        }
    };
    return command.add_option_function<std::vector<std::string>>("--peers-from", parse, help)
        ->type_name("CIDR")
        ->allow_extra_args(false);
}

TorrentSource load_torrent(const std::string& torrent, const FleetAccess& fleet, Job& job) {
    if (auto manifest = manifest_named(torrent, fleet, job.warn()))
        return {torrent, std::move(*manifest), {}};
    return load_source(torrent, fleet.authorizer(), [&job] { return job.stop.requested(); });
}

}  // namespace shoal::client
