#include "client/commands/daemon_config.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cmath>
#include <ctime>
#include <set>
#include <sstream>
#include <string>

#include "channel/ed25519.hpp"
#include "client/content/verified_note.hpp"
#include "client/hooks/hook_runner.hpp"
#include "client/mirror/allowed_clients.hpp"
#include "client/remote/daemons.hpp"
#include "client/swarm/network_options.hpp"
#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/http/server.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/local_user.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/hex.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

const Endpoint kDefaultControl = *Endpoint::parse("127.0.0.1:9091");  // Transmission's port

/// systemd's StateDirectory=, or where the user's programs keep such things.
fs::path default_state_dir() {
    if (const std::string given = env_variable({"STATE_DIRECTORY"}); !given.empty()) return given;
    if (::geteuid() == 0) return "/var/lib/shoal";
    if (const std::string state = env_variable({"XDG_STATE_HOME"}); !state.empty())
        return fs::path(state) / "shoal";
    if (const std::string home = env_variable({"HOME"}); !home.empty())
        return fs::path(home) / ".local/state/shoal";
    throw Error(ExitCode::kUsage, "--state-dir", "it is missing, and there is no home directory",
                "name a directory for the state");
}

/// What a foreign web page cannot guess.
std::string random_session_id() {
    std::array<std::uint8_t, 24> bytes{};
    channel::fill_randomly(bytes.data(), bytes.size());
    return hex(channel::view(bytes));
}

void check_hook_timeout(const DaemonCommandOptions& options) {
    if (options.hook_timeout < std::chrono::seconds(1) || options.hook_timeout > std::chrono::hours(24))
        throw Error(ExitCode::kUsage, "--hook-timeout", "it must be from 1s to 24h",
                    "see 'shoal daemon --help'");
}

void check_goal(const char* option, const std::optional<std::chrono::milliseconds>& goal) {
    constexpr auto kLongest = std::chrono::hours(24 * 3650);
    if (goal && *goal > kLongest)
        throw Error(ExitCode::kUsage, option, "it must be 3650d at most", "omit it to seed indefinitely");
}

void check_once(const std::string& option, const std::vector<Endpoint>& endpoints) {
    std::set<Endpoint> seen;
    for (const Endpoint& endpoint : endpoints) {
        if (endpoint.port != 0 && !seen.insert(endpoint).second)
            throw Error(ExitCode::kUsage, option, endpoint.to_string() + " is listed twice", "name it once");
    }
}

/// One configuration can list `[::]` beside an IPv4 address for all hosts, also for those without IPv6.
std::vector<Endpoint> usable_endpoints(std::vector<Endpoint> endpoints) {
    const auto is_any_v6 = [](const Endpoint& endpoint) { return endpoint.address == IpAddress::v6({}); };
    if (!std::ranges::all_of(endpoints, is_any_v6) && !http::ipv6_available())
        std::erase_if(endpoints, is_any_v6);
    return endpoints;
}

/// As many torrents as there are files to open for. Each has its lock, a file that it writes and a few
/// connections. Those that have just ended still have theirs.
std::size_t fitting_torrents() {
    constexpr std::size_t kOwn = 60;  // of the session, the state, the control port and announces
    constexpr std::size_t kEach = 8;
    return jobs_within_open_files(kOwn, kEach);
}

daemon::EngineOptions engine_options(const DaemonCommandOptions& options, const fs::path& state_dir) {
    const SessionProfile profile = session_profile(options.common, false);
    check_once("--listen", profile.listen);
    check_goal("--seed-for", options.seed_for);
    check_goal("--seed-idle", options.seed_idle);
    if (options.seed_ratio && !std::isfinite(*options.seed_ratio))
        throw Error(ExitCode::kUsage, "--seed-ratio", "it is not a number", "write it like 2.0");
    daemon::EngineOptions engine;
    engine.boot = boot_of_machine();
    engine.fitting = fitting_torrents();
    daemon::SessionView& session = engine.session;
    session.state_folder = state_dir.string();
    // The package sets this variable. Unlike SHOAL_DAEMON_DOWNLOAD_DIR, it yields to the configuration.
    const fs::path packaged = env_variable({"SHOAL_DEFAULT_DOWNLOAD_DIR"});
    const fs::path fallback = packaged.empty() ? state_dir / "downloads" : packaged;
    session.download_folder =
        fs::absolute(options.download_dir.empty() ? fallback : options.download_dir).string();
    session.limited_down = profile.limit_down > 0;
    session.limited_up = profile.limit_up > 0;
    session.limit_down = profile.limit_down;
    session.limit_up = profile.limit_up;
    session.ratio_limited = options.seed_ratio.has_value();
    session.ratio_limit = options.seed_ratio.value_or(session.ratio_limit);
    session.idle_limited = options.seed_idle.has_value();
    if (options.seed_idle)
        session.idle_minutes =
            static_cast<int>(std::chrono::ceil<std::chrono::minutes>(*options.seed_idle).count());
    session.start_added = !options.add_paused;
    const NetworkProfile& network = network_profile(profile.network);
    session.peer_limit = options.max_peers.value_or(network.session_connections);
    session.peer_limit_per_torrent = options.max_peers_per_torrent.value_or(network.daemon_connections);
    session.peer_port = profile.listen.empty() ? kDefaultPort : profile.listen.front().port;
    session.network_options = network_options(profile);
    session.dht = profile.dht;
    session.lsd = profile.lsd;
    session.pex = profile.pex;
    engine.web_seeds = web_seed_rules(profile);
    session.utp = network.utp;
    session.map_ports = network.map_ports;
    session.done_hook = options.on_done;
    session.free_percent = options.mirror_free_percent;
    engine.done_hook = !options.on_done.empty();
    for (const std::string& rule : options.rates) engine.rate_rules.push_back(daemon::parse_rate_rule(rule));
    engine.keep_old = options.keep_old;
    if (options.seed_for) engine.seed_seconds = std::max<std::int64_t>(1, options.seed_for->count() / 1000);
    return engine;
}

std::optional<gid_t> control_group(const DaemonCommandOptions& options) {
    // The package sets this variable, which yields to the configuration.
    const std::string name =
        options.rpc_group.empty() ? env_variable({"SHOAL_DEFAULT_RPC_GROUP"}) : options.rpc_group;
    if (name.empty()) return std::nullopt;
    if (const auto group = find_group(name)) return group;
    throw Error(ExitCode::kUsage, "--rpc-group", "there is no group '" + name + "'",
                "create it, or write its number");
}

/// A daemon that has its own socket or port is an additional one, which commands must name.
bool has_default_address(const DaemonCommandOptions& options) {
    const auto is_default = [](const Endpoint& one) {
        return one == kDefaultControl || one == Endpoint{IpAddress(), kDefaultControl.port};
    };
    return options.rpc_socket.empty() && (options.no_rpc_port || options.rpc_listen.empty() ||
                                          std::ranges::any_of(options.rpc_listen, is_default));
}

daemon::ControlOptions control_options(const DaemonCommandOptions& options) {
    check_once("--rpc-listen", options.rpc_listen);
    check_once("--metrics-listen", options.metrics_listen);
    daemon::ControlOptions control;
    if (!options.no_rpc_port)
        control.listen =
            options.rpc_listen.empty() ? std::vector{kDefaultControl} : usable_endpoints(options.rpc_listen);
    control.is_port_optional = options.rpc_listen.empty();
    control.is_default = has_default_address(options);
    control.unix_socket = options.rpc_socket;
    if (control.unix_socket.native().starts_with('@')) control.unix_socket = "." / control.unix_socket;
    control.rules.owner = ::geteuid();
    control.rules.group = control_group(options);
    control.metrics = usable_endpoints(options.metrics_listen);
    control.may_read_metrics = std::bind_front(&FleetAccess::allows_reading, options.common.fleet);
    control.rules.session_id = random_session_id();
    control.rules.host_names = options.rpc_host_names;
    control.rules.credentials = remote::rpc_credentials(
        options.rpc_auth,
        options.rpc_auth_file.empty() ? credential_file("shoal.rpc-auth") : options.rpc_auth_file);
    if (control.rules.credentials.starts_with(':') || control.rules.credentials.ends_with(':'))
        throw Error(ExitCode::kUsage, "user and password", "one of them is empty",
                    "write them like USER:PASSWORD");
    const fs::path token_file =
        options.rpc_token_file.empty() ? credential_file("shoal.rpc-token") : options.rpc_token_file;
    if (!token_file.empty()) control.rules.token = read_secret(token_file);
    for (const Endpoint& endpoint : control.listen) {
        if (!control.rules.has_secret() && !endpoint.address.is_loopback()) {
            throw Error(ExitCode::kUsage, "--rpc-listen " + endpoint.to_string(),
                        "anyone who reaches this address could control this host's torrents",
                        "add --rpc-auth-file or --rpc-token-file, or listen on 127.0.0.1 or a unix socket");
        }
    }
    return control;
}

mirror::MirrorOptions mirror_options(const DaemonCommandOptions& options, const fs::path& state_dir) {
    mirror::MirrorOptions mirror;
    mirror.upstreams = mirror::parse_upstreams(options.mirror_upstreams);
    mirror.prefixes = mirror::parse_prefixes(options.mirror_upstreams);
    if (!mirror.is_on() && !options.mirror_listen.empty())
        throw Error(ExitCode::kUsage, "--mirror-listen", "the mirror has no upstream",
                    "add --mirror-upstream URL");
    if (!mirror.is_on()) return mirror;
    check_once("--mirror-listen", options.mirror_listen);
    if (!options.mirror_listen.empty()) mirror.listen = usable_endpoints(options.mirror_listen);
    mirror.clients = options.mirror_clients;
    mirror::AllowedClients::validate(mirror.clients);
    mirror.directory = options.mirror_dir.empty() ? state_dir / "mirror" : fs::absolute(options.mirror_dir);
    mirror.prefix_directory = state_dir / "mirror-prefixes";
    mirror.limit = options.mirror_cache_size;
    mirror.free_percent = options.mirror_free_percent;
    mirror.stale = !options.mirror_no_stale;
    const FleetAccess& fleet = options.common.fleet;
    mirror.trackers = fleet.trackers(options.mirror_trackers);
    if (!mirror.trackers.empty() && std::ranges::none_of(mirror.trackers, fetch::is_http))
        throw Error(ExitCode::kUsage, "--mirror-tracker", "the mirror needs a shoal-tracker with an HTTP URL",
                    "use the form http://HOST:6969/announce");
    mirror.closed = fleet.current() != nullptr;
    mirror.authorize = fleet.authorizer();
    return mirror;
}

void check_folder(const fs::path& folder) {
    if (folder.empty()) return;
    std::error_code error;
    const fs::file_status status = fs::status(folder, error);
    if (status.type() == fs::file_type::not_found || status.type() == fs::file_type::directory) return;
    throw file_error(folder.string(), error ? error.value() : ENOTDIR);
}

/// A hook's program is an absolute path or found in PATH, as execvp(3) does.
void check_hook(const std::string& option, const std::string& command) {
    const std::vector<std::string> words = daemon::split_command(command);
    if (words.empty()) return;
    const std::string& program = words.front();
    const auto runs = [](const std::string& path) { return ::access(path.c_str(), X_OK) == 0; };
    if (program.contains('/')) {
        if (!runs(program)) throw file_error(program, errno);
        return;
    }
    std::istringstream folders(env_variable({"PATH"}));
    for (std::string folder; std::getline(folders, folder, ':');) {
        if (runs(folder + "/" + program)) return;
    }
    throw Error(ExitCode::kFileSystem, option, "'" + program + "' was not found in PATH",
                "name the program with its path");
}

void check_certificate(const CommonOptions& common) {
    if (common.certificate.empty()) return;
    http::ServerOptions server;
    server.tls = http::TlsFiles{common.certificate, common.private_key};
    const auto validity = http::check(server);
    const http::CertificateState state = state_of(*validity, std::time(nullptr));
    if (state == http::CertificateState::kGood) return;
    log::warning(state == http::CertificateState::kExpired ? "the certificate has expired, peers refuse it"
                 : state == http::CertificateState::kExpiresSoon
                     ? "the certificate expires soon"
                     : "the certificate is not valid yet, peers refuse it",
                 {{"file", common.certificate.string()},
                  {"valid_from", http::utc_text(validity->begin)},
                  {"valid_until", http::utc_text(validity->end)}});
}

}  // namespace

std::string zone_of_daemon(const DaemonCommandOptions& options) {
    const std::string& named = options.common.profile.zone;
    if (!named.empty() || options.zone_file.empty() || !fs::exists(options.zone_file)) return named;
    constexpr std::size_t kMaxBytes = 4096;
    std::string zone(trimmed(read_file(options.zone_file, kMaxBytes)));
    if (zone.size() > kMaxZoneLength || zone.contains('\n'))
        throw Error(ExitCode::kUsage, options.zone_file.string(), "this is not the name of a zone",
                    "write one line of at most " + std::to_string(kMaxZoneLength) + " bytes");
    return zone;
}

daemon::DaemonOptions daemon_options(const DaemonCommandOptions& options) {
    daemon::DaemonOptions all;
    all.state_folder = fs::absolute(options.state_dir.empty() ? default_state_dir() : options.state_dir);
    all.profile = session_profile(options.common, false);
    all.profile.zone = zone_of_daemon(options);
    all.profile.dormant_after = options.dormant_after;
    all.fleet = options.common.fleet;
    all.engine = engine_options(options, all.state_folder);
    all.control = control_options(options);
    all.mirror = mirror_options(options, all.state_folder);
    if (!options.watch_dir.empty()) all.watch_folder = fs::absolute(options.watch_dir);
    all.watch_replace = options.watch_replace;
    all.metrics_torrents = options.metrics_torrents;
    all.done_hook = options.on_done;
    all.error_hook = options.on_error;
    check_hook_timeout(options);
    all.hook_time_limit = options.hook_timeout;
    all.verify_every = std::chrono::ceil<std::chrono::seconds>(options.verify_every);
    return all;
}

void check_files(const DaemonCommandOptions& options, const daemon::DaemonOptions& all) {
    check_folder(all.state_folder);
    check_folder(all.engine.session.download_folder);
    check_folder(all.watch_folder);
    check_folder(all.mirror.directory);
    check_hook("--on-done", all.done_hook);
    check_hook("--on-error", all.error_hook);
    check_certificate(options.common);
}

}  // namespace shoal::client
