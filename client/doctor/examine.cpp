#include "client/doctor/examine.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include <ctime>
#include <map>
#include <nlohmann/json.hpp>

#include "client/doctor/card_checks.hpp"
#include "client/doctor/channel_checks.hpp"
#include "client/doctor/machine_checks.hpp"
#include "client/doctor/mirror_checks.hpp"
#include "client/doctor/network_checks.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "client/swarm/host_zone.hpp"
#include "manifest/manifest.hpp"

namespace shoal::doctor {
namespace {

/// What there is to ask, from the options and the torrent.
struct Subject {
    std::string info_hash;
    std::string manifest;  ///< its bytes; empty for a magnet link
    std::optional<std::uint64_t> bytes;
    std::vector<std::string> web_seeds;
    std::vector<std::string> trackers;
    std::vector<std::string> dht_nodes;
};

Subject subject_of(const DoctorOptions& options) {
    Subject subject;
    if (!options.torrent.empty()) {
        const auto source =
            client::load_source(options.torrent, options.fleet.authorizer(), [] { return false; });
        if (source.magnet.empty()) {
            const manifest::Manifest manifest = manifest::parse_manifest(source.manifest, source.label);
            subject.info_hash = manifest.info_hash_v1;
            subject.bytes = manifest.total_size;
            subject.manifest = source.manifest;
            subject.web_seeds = manifest.web_seeds;
            for (const auto& tier : manifest.trackers)
                subject.trackers.insert(subject.trackers.end(), tier.begin(), tier.end());
            subject.dht_nodes = manifest.dht_nodes;
        } else {
            const auto magnet = client::parse_magnet(source.magnet);
            subject.info_hash = magnet.info_hash();
            subject.trackers = magnet.trackers;
            subject.web_seeds = magnet.web_seeds;
        }
    }
    subject.trackers.insert(subject.trackers.end(), options.trackers.begin(), options.trackers.end());
    subject.dht_nodes.insert(subject.dht_nodes.end(), options.dht_nodes.begin(), options.dht_nodes.end());
    if (subject.trackers.empty()) subject.trackers = options.fleet.trackers({});
    return subject;
}

/// A field of an answer of this machine's daemon; nothing where none answers.
template <typename Value>
std::optional<Value> ask_daemon(const remote::RpcTargets& options, const char* method, const char* field) {
    try {
        const remote::RpcAddress daemon = daemons_of(options).front();
        if (!is_on_this_host(daemon)) return std::nullopt;
        remote::RpcClient client(daemon);
        return client.call(method, {{"fields", {field}}}).at(field).get<Value>();
    } catch (const Error&) {
        return std::nullopt;  // no daemon, or one that does not talk to us
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

/// Returns the network options that the user gave, or without any, those of this machine's daemon.
client::SessionProfile profile_to_check(const DoctorOptions& options) {
    client::SessionProfile profile;
    profile.listen = options.listen;
    profile.peers_from = options.peers_from;
    profile.network = options.network.value_or(profile.network);
    if (!options.listen.empty() || !options.peers_from.empty() || options.network) return profile;
    using Options = std::map<std::string, std::vector<std::string>>;
    Options daemon = ask_daemon<Options>(options.rpc, "session-get", "network-options").value_or(Options());
    for (const std::string& text : daemon["listen"])
        if (const auto endpoint = Endpoint::parse(text)) profile.listen.push_back(*endpoint);
    for (const std::string& text : daemon["peers-from"])
        if (const auto network = IpNetwork::parse(text)) profile.peers_from.push_back(*network);
    for (const std::string& text : daemon["profile"])
        profile.network = client::parse_network(text).value_or(profile.network);
    return profile;
}

/// In a container the current directory is usually read-only, and only the daemon downloads.
std::filesystem::path directory_to_check(const DoctorOptions& options) {
    if (!options.target.empty()) return options.target;
    if (struct statvfs mount{}; ::statvfs(".", &mount) != 0 || (mount.f_flag & ST_RDONLY) == 0) return ".";
    return ask_daemon<std::string>(options.rpc, "session-get", "download-dir").value_or(".");
}

/// A daemon that refuses this user hides its channels and its mirror from the other checks.
std::optional<Check> check_daemon_access(const remote::RpcTargets& options) {
    try {
        const remote::RpcAddress daemon = daemons_of(options).front();
        if (is_on_this_host(daemon))
            remote::RpcClient(daemon).call("session-stats", nlohmann::json::object());
    } catch (const Error& failure) {
        if (failure.code() == ExitCode::kUsage)
            return Check{"daemon", Check::State::kWarn, "its channels and its mirror were not checked",
                         failure.what()};
    }
    return std::nullopt;
}

std::vector<Check> check_ports(const DoctorOptions& options) {
    std::vector<Check> checks;
    const auto own = ask_daemon<std::uint16_t>(options.rpc, "session-get", "peer-port");
    for (const Endpoint& endpoint : options.listen)
        checks.push_back(own == endpoint.port && endpoint.port != 0 ? check_daemons_port(*own)
                                                                    : check_port(endpoint, true));
    if (!options.listen.empty()) return checks;
    checks.push_back(
        own ? check_daemons_port(*own)
            : check_port(*Endpoint::parse(fmt::format("0.0.0.0:{}", client::kDefaultPort)), false));
    return checks;
}

Check examine_web_seed(const std::string& url, const Subject& subject, const webseed::Rules& rules) {
    if (!subject.manifest.empty()) return check_web_seed(url, subject.manifest, rules);
    return {"web seed " + url, Check::State::kWarn, "not checked: a magnet link does not list the files",
            "give the .torrent file instead"};
}

}  // namespace

std::vector<Check> examine(const DoctorOptions& options) {
    const Subject subject = subject_of(options);
    const client::SessionProfile profile = profile_to_check(options);
    const bool strangers = !network_profile(profile.network).trusts_manifests;
    const Sources sources = source_addresses(profile);
    std::vector<Check> checks = check_ports(options);
    for (Check& check : check_cards(client::network_cards(profile, interface_addresses()), profile))
        checks.push_back(std::move(check));
    if (const client::ZoneName zone = client::find_zone(profile); !zone.name.empty())
        checks.push_back(
            {"zone", Check::State::kOk,
             zone.name +
                 (zone.named ? "" : ", unless a daemon's --zone or the tracker's --site names another"),
             ""});
    const std::filesystem::path directory = directory_to_check(options);
    checks.push_back(check_space(directory, subject.bytes));
    checks.push_back(check_disk_speed(directory));
    checks.push_back(check_file_limit());
    checks.push_back(check_libtorrent());
    const auto fleet = options.fleet.current();
    if (fleet)
        checks.push_back({"fleet file", Check::State::kOk, options.fleet.path().string() + " is valid", ""});
    std::vector<std::int64_t> clocks;
    std::vector<Check> trackers;
    for (const std::string& url : subject.trackers) {
        const TrackerCheck tracker = fleet ? check_fleet_tracker(url, *fleet, subject.info_hash, sources)
                                           : check_tracker(url, subject.info_hash, strangers, sources);
        trackers.push_back(tracker.check);
        if (const auto proxy = check_tracker_proxy(url, options.fleet)) trackers.push_back(*proxy);
        if (tracker.clock) clocks.push_back(*tracker.clock);
    }
    checks.push_back(check_clock(clocks, static_cast<std::int64_t>(std::time(nullptr))));
    checks.insert(checks.end(), trackers.begin(), trackers.end());
    for (const std::string& url : subject.web_seeds)
        checks.push_back(examine_web_seed(url, subject, {profile.peers_from, strangers}));
    for (const std::string& node : subject.dht_nodes)
        checks.push_back(fleet ? Check{"DHT node " + node, Check::State::kWarn,
                                       "not checked: a closed fleet does not use the DHT", ""}
                               : check_dht_node(node, sources));
    if (const auto refused = check_daemon_access(options.rpc)) checks.push_back(*refused);
    for (Check& check : check_mirror(options.rpc)) checks.push_back(std::move(check));
    const auto followed = ask_daemon<nlohmann::json::array_t>(options.rpc, "channel-get", "channels");
    for (Check& check : check_channels(followed.value_or(nlohmann::json::array_t()), options.fleet))
        checks.push_back(std::move(check));
    return checks;
}

}  // namespace shoal::doctor
