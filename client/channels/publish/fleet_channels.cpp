#include "client/channels/publish/fleet_channels.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>
#include <vector>

#include "channel/channel_name.hpp"
#include "client/channels/follow/assigned_channels.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/channels/tracker_api/newest_root.hpp"
#include "client/fleet/operator_files.hpp"
#include "common/base/error.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/base64.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

bool is_readable_file(const fs::path& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored) && ::access(path.c_str(), R_OK) == 0;
}

/// Whether the argument is a channel's name for which the current directory has no file.
bool names_fleet_channel(const std::string& name, const FleetAccess& fleet) {
    std::error_code ignored;
    const bool is_file = fs::exists(name, ignored) && !fs::is_directory(name, ignored);
    return !is_file && !name.ends_with(".channel") && channel::name_problem(name).empty() &&
           !fs::exists(channel::channel_file_name(name), ignored) && fleet.current();
}

fs::path operator_channel_path(const std::string& name, const FleetAccess& fleet) {
    return OperatorFiles(fleet.path()).directory / channel::channel_file_name(name);
}

/// A daemon that restarts has no socket for a moment.
bool has_daemon_process() {
    return std::ranges::any_of(names_in("/proc"), [](const std::string& process) {
        std::string name;
        if (!(std::ifstream("/proc/" + process + "/comm") >> name) || name != "shoal") return false;
        std::ifstream words("/proc/" + process + "/cmdline");
        for (std::string word; std::getline(words, word, '\0');)
            if (word == "daemon") return true;
        return false;
    });
}

/// Returns nothing if the tracker does not have the channel.
std::optional<channel::SignedRoot> trusted_root_at(const ChannelTracker& tracker, const std::string& name,
                                                   const FleetAccess& fleet) {
    const std::string newest = tracker.root(name);
    if (newest.empty()) return std::nullopt;
    // If the channel's root key was replaced, the first root leads to the newest one.
    for (const bool first : {false, true}) {
        const std::string bytes = first ? tracker.root(name, 1) : newest;
        if (bytes.empty()) break;
        channel::SignedRoot root = channel::read_signed_root(bytes, tracker.url());
        if (root.root.name != name || !daemon::is_signed_by_fleet(root, fleet)) continue;
        if (!first) return root;
        return newest_root(std::move(root), fleet,
                           [&name](const std::string& why) { throw Error(ExitCode::kRefused, name, why); });
    }
    throw Error(ExitCode::kRefused, name, "no root key in the fleet file has signed this channel",
                "pass its channel file, or add its root key to 'root-keys'");
}

/// Returns nothing if no tracker that answers has the channel. Throws if none answers.
std::optional<channel::SignedRoot> root_from_fleet_trackers(const std::string& name,
                                                            const FleetAccess& fleet) {
    const auto current = fleet.current();
    const std::vector<std::string>& urls = current->file().trackers;
    std::size_t unreachable = 0;
    for (const std::string& url : urls) {
        try {
            if (auto root = trusted_root_at(ChannelTracker(url, fleet), name, fleet)) return root;
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer || ++unreachable == urls.size()) throw;
        }
    }
    return std::nullopt;
}

}  // namespace

/// An unreachable tracker does not count: publishing reports it.
bool a_tracker_lacks(const channel::Root& root, const FleetAccess& fleet) {
    return std::ranges::any_of(fleet.channel_trackers(root.trackers), [&](const std::string& url) {
        try {
            return ChannelTracker(url, fleet, root).root(root.name, root.version).empty();
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer) throw;
            return false;
        }
    });
}

std::optional<ChannelFile> find_fleet_channel(const std::string& name, const FleetAccess& fleet) {
    if (!names_fleet_channel(name, fleet)) return std::nullopt;
    if (const fs::path own = operator_channel_path(name, fleet); is_readable_file(own)) {
        ChannelFile file = load_channel(own.string(), fleet);
        if (file.root.root.name == name) return file;
        throw Error(
            ExitCode::kUsage, name,
            fmt::format("its file would be {}, which belongs to '{}'", own.string(), file.root.root.name),
            "choose another name");
    }
    auto root = root_from_fleet_trackers(name, fleet);
    if (!root)
        throw UnknownChannel(
            ExitCode::kFailed, name, "the fleet has no channel of this name",
            "check the name; 'shoal publish' creates a channel if it has the operator's keys");
    return ChannelFile{channel::channel_file_name(name), std::move(*root)};
}

DraftFile change_channel_settings(const RootOptions& options, const Warn& warn) {
    ChannelFile file = load_newest_channel(options.name, options.fleet, warn);
    if (names_fleet_channel(options.name, options.fleet))
        file.path = operator_channel_path(options.name, options.fleet);
    return change_root_settings(file.root, file.path, with_fleet_root(options));
}

fs::path token_file_or_default(const fs::path& named, const FleetAccess& fleet) {
    if (!named.empty() || !fleet.current()) return named;
    const fs::path token = OperatorFiles(fleet.path()).token;
    return is_readable_file(token) ? token : fs::path();
}

RootOptions with_fleet_root(RootOptions options) {
    if (!options.fleet.current()) return options;
    options.trackers = options.fleet.trackers(options.trackers);
    const OperatorFiles files(options.fleet.path());
    if (options.roots.empty() && is_readable_file(files.root_key)) options.roots = {files.root_key};
    // A next root names its publishers itself, so that a key which was removed cannot return by default.
    if (options.publishers.empty() && !options.after && is_readable_file(files.publisher_public_key))
        options.publishers = {files.publisher_public_key};
    return options;
}

bool has_operator_key(const FleetAccess& fleet) {
    return fleet.current() && is_readable_file(OperatorFiles(fleet.path()).publisher_key);
}

PublisherOptions with_operator_keys(PublisherOptions options) {
    options.token = token_file_or_default(options.token, options.fleet);
    if (!options.keys.empty()) return options;
    if (!options.fleet.current())
        throw Error(ExitCode::kUsage, "--key is required", "pass the secret key to sign with");
    const fs::path key = OperatorFiles(options.fleet.path()).publisher_key;
    if (!is_readable_file(key))
        throw Error(ExitCode::kUsage, key.string(), "the operator's key is missing or unreadable",
                    "run this command where 'shoal init' ran, or pass --key and --token-file");
    options.keys = {key};
    return options;
}

PublisherOptions with_fleet_channel(const PublisherOptions& options, const Warn& warn) {
    PublisherOptions complete = with_operator_keys(options);
    const std::string& name = options.channel;
    const FleetAccess& fleet = options.fleet;
    if (!names_fleet_channel(name, fleet)) return complete;
    const fs::path path = operator_channel_path(name, fleet);
    if (!is_readable_file(path)) {
        const OperatorFiles files(fleet.path());
        if (!is_readable_file(files.root_key) || root_from_fleet_trackers(name, fleet)) return complete;
        RootOptions root;
        root.name = name;
        root.output = path;
        root.publishers = {files.publisher_public_key};
        root.fleet = fleet;
        create_root(with_fleet_root(root));
        warn(fmt::format("the channel {} did not exist, and was created as {}", name, path.string()));
        wait_for_daemon_restart(options.rpc);
    }
    if (a_tracker_lacks(load_channel(name, fleet).root.root, fleet))
        register_channel(
            name, fleet, complete.token.empty() ? std::string() : read_secret(complete.token),
            [](const std::string&) {}, warn);
    return complete;
}

void complete_first_follow(remote::Rpc& daemon, const std::string& name_or_path, const FleetAccess& fleet,
                           nlohmann::json& arguments) {
    // With a directory and a channel file, following needs no access to the fleet file.
    if (arguments.contains("channel") && arguments.contains("folder")) return;
    const channel::SignedRoot root = load_channel(name_or_path, fleet).root;
    arguments["channel"] = encode_base64(channel::write_signed_root(root));
    if (arguments.contains("folder")) return;
    if (!fleet.current())
        throw Error(ExitCode::kUsage, "--to", "it is missing",
                    "name the directory for the channel's releases");
    const fs::path downloads =
        daemon.call("session-get", nlohmann::json::object()).at("download-dir").get<std::string>();
    arguments["folder"] = (downloads / fs::path(channel::channel_file_name(root.root.name)).stem()).string();
}

void wait_for_daemon_restart(const remote::RpcTargets& rpc) {
    constexpr std::time_t kRestartSeconds = 15;
    struct stat file {};
    if (!rpc.addresses.empty() ||
        ::stat((fs::path(fleet::kDefaultDirectory) / fleet::kFileName).c_str(), &file) != 0)
        return;
    const std::time_t deadline = std::min(file.st_ctime, std::time(nullptr)) + kRestartSeconds;
    const remote::RpcAddress daemon = daemons_of(rpc).front();
    for (; std::time(nullptr) < deadline; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
        try {
            // The DHT is off after the restart.
            if (!remote::RpcClient(daemon)
                     .call("session-get", nlohmann::json::object())
                     .value("dht-enabled", false))
                return;
        } catch (const Error& failure) {
            // With kUsage, it runs and wants credentials.
            if (failure.code() == ExitCode::kUsage || !has_daemon_process()) return;
        }
    }
}

}  // namespace shoal::client
