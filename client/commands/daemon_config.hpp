#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/commands/common_options.hpp"
#include "client/daemon/daemon.hpp"

namespace shoal::client {

struct DaemonCommandOptions {
    CommonOptions common;
    std::filesystem::path download_dir;
    std::filesystem::path state_dir;  ///< empty: see default_state_dir
    std::filesystem::path watch_dir;
    std::filesystem::path zone_file;
    bool watch_replace = false;
    bool keep_old = false;
    std::string on_done;
    std::string on_error;
    std::chrono::milliseconds hook_timeout = std::chrono::seconds(60);
    std::chrono::milliseconds verify_every{0};
    std::optional<double> seed_ratio;
    std::optional<std::chrono::milliseconds> seed_for;
    std::optional<std::chrono::milliseconds> seed_idle;
    std::chrono::milliseconds dormant_after = std::chrono::minutes(2);
    std::vector<std::string> rates;  ///< rules by time of day
    std::optional<int> max_peers;    ///< as the network's profile says, like the next one
    std::optional<int> max_peers_per_torrent;
    bool add_paused = false;
    std::vector<Endpoint> rpc_listen;
    bool no_rpc_port = false;
    std::filesystem::path rpc_socket;
    std::string rpc_group;
    std::string rpc_auth;  ///< "USER:PASSWORD"
    std::filesystem::path rpc_auth_file;
    std::filesystem::path rpc_token_file;
    std::vector<std::string> rpc_host_names;
    std::vector<Endpoint> metrics_listen;
    std::size_t metrics_torrents = 25;
    std::vector<std::string> mirror_upstreams;
    std::vector<Endpoint> mirror_listen;
    std::vector<std::string> mirror_clients;
    std::filesystem::path mirror_dir;
    std::optional<std::uint64_t> mirror_cache_size;
    unsigned mirror_free_percent = 0;
    std::vector<std::string> mirror_trackers;
    bool mirror_no_stale = false;
    std::string log_format = "text";
    std::string log_level = "info";
    bool check_config = false;
};

/// The zone that the options name, or else that in the zone file, which may be missing. Throws Error.
std::string zone_of_daemon(const DaemonCommandOptions& options);

/// What the daemon is told, from its command's options, and the secrets from the files that they name. Throws
/// Error: kUsage for values that cannot be, kFileSystem.
daemon::DaemonOptions daemon_options(const DaemonCommandOptions& options);

/// Looks at what the daemon would only come upon later: folders, hooks, certificate and key. Changes nothing.
/// Throws Error; warns in the log of a certificate that peers refuse, or soon will.
void check_files(const DaemonCommandOptions& options, const daemon::DaemonOptions& all);

}  // namespace shoal::client
