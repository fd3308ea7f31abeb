#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/fleet/fleet_access.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "client/output/report.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/webseed/web_seed_look.hpp"
#include "common/net/ip_address.hpp"

namespace CLI {
class App;
class Validator;
}  // namespace CLI

namespace shoal::client {

/// What every command that joins a swarm takes.
struct CommonOptions {
    SessionProfile profile;
    FleetAccess fleet;
    std::vector<std::string> peers;  ///< "HOST:PORT"
    bool json = false;
    bool quiet = false;
    bool no_dht = false;
    bool no_lsd = false;
    bool no_pex = false;
    std::filesystem::path certificate;  ///< PEM files
    std::filesystem::path private_key;
};

/// --fleet, for a command that talks to peers or trackers.
void add_fleet_option(CLI::App& command, FleetAccess& access);

void add_common_options(CLI::App& command, CommonOptions& options);

/// --sync and --no-sync, for a command that delivers content.
void add_sync_option(CLI::App& command, bool& sync);

/// For numbers. CLI11's own tells in 300 digits that they must not be above the largest double.
CLI::Validator not_negative();

/// The profile with the switches applied; `origin` has all the content from the start. Throws Error for a
/// certificate, key or fleet file that can't be read.
SessionProfile session_profile(const CommonOptions& options, bool origin);

/// Where the profile lets web seeds be asked.
webseed::Rules web_seed_rules(const SessionProfile& profile);

CLI::Option* add_peers_from(CLI::App& command, std::vector<IpNetwork>& networks, const std::string& help);

/// Like load_source(), and also takes CHANNEL@N.
TorrentSource load_torrent(const std::string& torrent, const FleetAccess& fleet, Job& job);

}  // namespace shoal::client
