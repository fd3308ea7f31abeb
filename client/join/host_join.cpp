#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "client/channels/follow/follow_store.hpp"
#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/follow_request.hpp"
#include "client/join/command_script.hpp"
#include "client/join/host_daemon.hpp"
#include "client/join/host_service.hpp"
#include "client/join/installed_copy.hpp"
#include "common/base/digest.hpp"
#include "common/base/version.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/mount_table.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;
using nlohmann::json;

/// Refuses what the user has probably not meant. It changes nothing.
void check_request(const HostRequest& request, const HostDaemon& daemon) {
    const HostRecord& record = daemon.record();
    const HostDaemon::FleetFile file = daemon.fleet_file();
    if (request.only_if_member && (file != HostDaemon::FleetFile::kOurs || record.has_left))
        throw Error(ExitCode::kFailed, "the host", "has not joined this fleet as this user",
                    "add --sudo if it has joined with that, or leave it out with --except");
    if (file == HostDaemon::FleetFile::kOther && (!request.force || daemon.is_fleet_file_original()))
        throw Error(ExitCode::kRefused, record.fleet_file, "belongs to another fleet",
                    daemon.is_fleet_file_original() ? "leave this host out" : "add --force to replace it");
    if (daemon.is_joined() && is_earlier_version(version(), record.version) && !request.force)
        throw Error(ExitCode::kRefused, "the host", "runs the newer shoal " + record.version,
                    "upgrade this machine; to downgrade the host, add --force");
    daemon.check_before_start();
}

void choose_directory(const HostRequest& request, HostDaemon& daemon, const WarnOrigin& warn) {
    const HostRecord old = daemon.record();
    HostRecord moved = HostRecord::for_directory(old.base, request.directory);
    if (std::error_code missing; request.directory.empty() || request.directory == old.directory ||
                                 fs::equivalent(moved.state, old.state, missing))
        return;
    if (!old.has_left && fs::exists(old.state))
        throw Error(ExitCode::kUsage, "--dir", "the host has joined with another directory",
                    "run 'shoal fleet leave' for it first");
    if (fs::exists(old.state))
        warn("its earlier content stays in " + fs::path(old.state).parent_path().string());
    daemon::discard_backup(old.own_directory());
    moved.name = old.name;
    moved.zone = old.zone;
    moved.has_left = old.has_left;
    daemon.use_record(moved);
}

void warn_of_home(const HostRequest& request, const HostDaemon& daemon, const WarnOrigin& warn) {
    std::error_code unknown;
    const fs::path keys = request.operator_directory;
    if (request.origin != machine_name() &&
        (fs::exists(keys / "root.key", unknown) || fs::exists(keys / "publisher.key", unknown)))
        warn(fmt::format(
            "the host can read the operator's keys in {}: move that directory to a disk of {} alone, "
            "and leave a symbolic link in its place",
            keys.string(), request.origin));
    const auto hides_unit = [&](const Mount& mount) {
        return mount.type == "autofs" && daemon.record().base.native().starts_with(mount.point + "/");
    };
    if (daemon.is_joined() && std::ranges::any_of(mount_table(), hides_unit))
        warn(
            "the home is mounted on demand, so systemd may not find the unit at boot: order user@.service "
            "after "
            "autofs.service, or install the package");
}

void await_report(const HostDaemon& daemon) {
    daemon.await([&] { return daemon.call("host-get", {{"report", true}}).empty() ? "no answer" : ""; });
    daemon.await([&]() -> std::string {
        const std::string failure = daemon.call("host-get").at("reportFailure");
        if (failure.empty()) return {};
        return "the tracker has not heard from the host (" + failure +
               "); if hosts reach it at another address, change 'trackers' in the fleet file";
    });
}

FollowOptions follow_options(const FollowSettings& settings, const HostDaemon& daemon) {
    const auto hook = [&](const char* name) {
        return settings.hooks.contains(name) ? std::optional(settings.hooks.at(name)) : std::nullopt;
    };
    const auto duration = [&](const char* name) {
        return settings.milliseconds.contains(name)
                   ? std::optional(std::chrono::milliseconds(settings.milliseconds.at(name)))
                   : std::nullopt;
    };
    return {.rpc = {.addresses = {daemon.address().name}, .auth = {}, .auth_file = {}, .token_file = {}},
            .fleet = FleetAccess(daemon.record().fleet_file),
            .channel = {},
            .to = settings.to,
            .place = settings.place,
            .labels = {},
            .check = hook("check"),
            .on_switch = hook("on-switch"),
            .health = hook("health"),
            .health_interval = duration("health-interval"),
            .hook_timeout = duration("hook-timeout"),
            .files = settings.files};
}

void follow(const HostRequest& request, const std::string& name, const HostDaemon& daemon) {
    FollowOptions options = follow_options(request.follow, daemon);
    options.channel = name;
    const std::string wanted = sha256_hex(load_channel(name, options.fleet).root.bytes);
    const auto followed_root = [&]() -> std::string {
        const json answer = daemon.call("channel-get");
        for (const json& one : answer.at("channels"))
            if (one.at("name") == name) return one.at("rootDigest");
        return {};
    };
    const std::string before = followed_root();
    const bool replaces = request.force && !before.empty() && before != wanted;
    if (replaces) daemon.call("channel-unfollow", {{"name", name}});
    // Following a channel again would retry a release that the host has rejected.
    if (before.empty() || replaces || request.follow != FollowSettings()) follow_channel(options);
    daemon.await([&] {
        return followed_root() == wanted ? "" : "it follows another channel named " + name + ": add --force";
    });
}

}  // namespace

HostAnswer join_host(const HostRequest& request, const WarnOrigin& warn) {
    HostDaemon daemon(request);
    check_request(request, daemon);
    const bool is_foreign = daemon.is_foreign();
    const bool had_left = daemon.record().has_left;
    choose_directory(request, daemon, warn);
    if (daemon.fleet_file() == HostDaemon::FleetFile::kOther)
        daemon::discard_backup(daemon.record().own_directory());
    daemon.write_fleet_file();
    if (is_foreign)
        warn("its daemon was started in another way, so it is neither upgraded nor started after a reboot");
    else
        daemon.start(warn);
    if (!daemon.is_joined() && (!request.directory.empty() || !request.zone.empty()))
        warn("its daemon has a configuration of its own: set the directory and the zone there");
    if (daemon.is_joined() && runs_installed_copy()) write_command_script(daemon.record().base);
    warn_of_home(request, daemon, warn);

    daemon.await([&] {
        return daemon.is_in_fleet() ? "" : "a daemon outside this fleet is running: stop it, and join again";
    });
    await_report(daemon);
    const json before = daemon.call("channel-get");
    for (const json& one : before.at("channels"))
        if (had_left && std::ranges::count(request.channels, one.at("name").get<std::string>()) == 0)
            daemon.call("channel-unfollow", {{"name", one.at("name")}});
    for (const std::string& name : request.channels) follow(request, name, daemon);
    std::set<std::string> labels(request.labels.begin(), request.labels.end());
    labels.erase("");
    if (!request.labels.empty() || had_left) daemon.call("host-set", {{"labels", labels}});
    // The daemon sends its host report after those for its channels, so the tracker then has them all.
    if (!request.channels.empty() || !request.labels.empty()) await_report(daemon);

    const json session = daemon.call("session-get");
    HostAnswer answer;
    answer.id = daemon.call("host-get").at("id");
    answer.directory = session.at("download-dir");
    answer.version = session.at("shoal-version");
    answer.text = "joined, with content in " + answer.directory;
    if (daemon.is_joined() && answer.version != version())
        throw Error(ExitCode::kFailed, "its daemon", "still runs shoal " + answer.version,
                    "look for a drop-in that changes the unit 'shoal'");
    return answer;
}

}  // namespace shoal::client::join
