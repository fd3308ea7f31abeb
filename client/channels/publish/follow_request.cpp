#include "client/channels/publish/follow_request.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "channel/channel_name.hpp"
#include "channel/ed25519.hpp"
#include "channel/publication.hpp"
#include "client/channels/follow/follow_store.hpp"
#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/publish/named_release.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using nlohmann::json;

constexpr std::size_t kMostBundle = kMaxManifestOfRelease + (std::size_t{1} << 20);

/// @param path  or an http(s) URL
std::string load_bundle(const fs::path& path, const FleetAccess& fleet) {
    if (!fetch::is_http(path.native())) return read_file(path, kMostBundle);
    fetch::HttpRequest request;
    request.url = path.native();
    fleet.authorize(request);
    return fetch::get_text(request, kMostBundle);
}

ChannelRequest follow_request(const FollowOptions& options) {
    ChannelRequest request{options.channel, {{"name", options.channel}}};
    // A daemon that follows the channel has its file.
    const bool by_name =
        !options.channel.ends_with(".channel") && channel::name_problem(options.channel).empty() &&
        !fs::is_regular_file(options.channel) && !is_there(channel::channel_file_name(options.channel));
    if (!by_name) {
        const ChannelFile file = load_channel(options.channel, options.fleet);
        request = {file.root.root.name, {{"channel", encode_base64(channel::write_signed_root(file.root))}}};
    }
    if (!options.to.empty()) {
        if (!options.rpc.addresses.empty() && !options.to.is_absolute())
            throw Error(ExitCode::kUsage, "--to " + options.to.string(), "not an absolute path",
                        "give the full path on the daemon's host");
        request.arguments["folder"] = fs::absolute(options.to).lexically_normal().string();
    }
    if (!options.place.empty()) request.arguments["place"] = options.place;
    if (!options.labels.empty())
        request.arguments["labels"] =
            options.labels == std::vector<std::string>{""} ? json::array() : json(options.labels);
    return request;
}

/// Adds the pin and the part, and checks both against the release if a tracker has it. Otherwise the daemon
/// does.
void add_choices(const FollowOptions& options, const std::optional<ReleaseReference>& pin, json& arguments) {
    std::vector<std::string> files = options.files;
    if (files == std::vector<std::string>{""}) files.clear();
    if (!options.files.empty()) arguments["files"] = files;
    if (pin) arguments["pin"] = pin->number;
    if (files.empty() && (!pin || pin->number == 0)) return;
    std::optional<channel::Package> package;
    try {
        package = fetch_release(pin.value_or(ReleaseReference{options.channel}), options.fleet,
                                [](const std::string&) {})
                      .package;
    } catch (const Error&) {
        return;
    }
    select_files(manifest::parse_manifest(package->manifest, options.channel), files);
    if (pin) arguments["pin-digest"] = hex(channel::view(package->release.name().digest));
}

/// Returns the daemon's view of the channel, or null if it does not follow it.
json followed_view(remote::Rpc& client, const std::string& name) {
    const json answer = client.call("channel-get", json::object());
    for (const json& view : answer.at("channels"))
        if (view.at("name") == name) return view;
    return nullptr;
}

/// A daemon with a user of its own must be able to read what root writes, whatever root's group and umask
/// are.
void write_for_daemon(const fs::path& path, const std::string& text) {
    constexpr mode_t kMode = 0640;
    write_file_atomically(path, text, Overwrite::kYes, kMode);
    struct stat directory {};
    if (::stat(path.parent_path().c_str(), &directory) != 0)
        throw file_error(path.parent_path().string(), errno);
    if (directory.st_uid == ::geteuid()) return;
    // The daemon's user may have replaced the name meanwhile.
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    struct stat info {};
    if (file.get() < 0 || ::fstat(file.get(), &info) != 0) throw file_error(path.string(), errno);
    if (!S_ISREG(info.st_mode) || info.st_nlink != 1 || info.st_uid != ::geteuid())
        throw file_error(path.string(), EEXIST);
    if (::fchown(file.get(), info.st_uid, directory.st_gid) != 0 || ::fchmod(file.get(), kMode) != 0)
        throw file_error(path.string(), errno);
}

/// The daemon runs programs only for a caller who may write into its state directory; the random mark in the
/// file and in the request proves that.
void follow_with_hooks(remote::Rpc& client, const FollowOptions& options, ChannelRequest request,
                       bool followed) {
    constexpr std::size_t kMaxHooksBytes = std::size_t{1} << 20;
    const json session = client.call("session-get", json::object());
    const fs::path path = daemon::hooks_path(session.at("config-dir").get<std::string>(), request.name);
    std::optional<std::string> before;
    try {
        if (is_there(path)) before = read_file(path, kMaxHooksBytes);
        daemon::FollowHooks hooks = before && followed ? daemon::read_hooks(*before) : daemon::FollowHooks{};
        hooks.check = options.check.value_or(hooks.check);
        hooks.on_switch = options.on_switch.value_or(hooks.on_switch);
        hooks.health = options.health.value_or(hooks.health);
        if (options.health_interval)
            hooks.health_interval = std::chrono::ceil<std::chrono::seconds>(*options.health_interval).count();
        if (options.hook_timeout)
            hooks.seconds = std::chrono::ceil<std::chrono::seconds>(*options.hook_timeout).count();
        channel::Sha256 random{};
        channel::fill_randomly(random.data(), random.size());
        request.arguments["hooks-mark"] = hooks.mark = hex(channel::view(random));
        write_for_daemon(path, daemon::write_hooks(hooks));
    } catch (const Error& failure) {
        throw Error(failure.code(), path.string(), failure.what(),
                    "hooks run with the daemon's rights: run follow on its host, as its user or as root");
    }
    try {
        client.call("channel-follow", request.arguments);
    } catch (const Error&) {
        // The next start of the daemon that owns the file must not load hooks that were refused.
        if (before)
            write_for_daemon(path, *before);
        else
            fs::remove(path);
        throw;
    }
}

}  // namespace

remote::Replies<json> follow_channel(const FollowOptions& given) {
    const auto pin = ReleaseReference::parse(given.channel);
    if (!pin && given.channel.contains('@') && !given.channel.ends_with(".channel") &&
        !is_there(given.channel))
        throw Error(ExitCode::kUsage, given.channel, "names no release",
                    "write CHANNEL@N with the release's number, or CHANNEL@latest");
    FollowOptions options = given;
    if (pin) options.channel = pin->channel;
    ChannelRequest request = follow_request(options);
    add_choices(options, pin, request.arguments);
    const bool sets_hooks = options.check || options.on_switch || options.health || options.health_interval ||
                            options.hook_timeout;
    if (sets_hooks && daemons_of(options.rpc).size() > 1)
        throw Error(ExitCode::kUsage, "--check, --on-switch, --health, --hook-timeout",
                    "apply only to the daemon on this host", "run follow on each host");
    if (options.hook_timeout && options.hook_timeout->count() <= 0)
        throw Error(ExitCode::kUsage, "--hook-timeout", "is zero", "allow at least 1s");
    if (options.health_interval && options.health_interval->count() <= 0)
        throw Error(ExitCode::kUsage, "--health-interval", "is zero", "allow at least 1s");
    wait_for_daemon_restart(options.rpc);
    return remote::ask_each(options.rpc, [&](remote::Rpc& client) {
        const json before = followed_view(client, request.name);
        ChannelRequest own = request;
        if (before.is_null()) complete_first_follow(client, options.channel, options.fleet, own.arguments);
        if (sets_hooks)
            follow_with_hooks(client, options, own, !before.is_null());
        else
            client.call("channel-follow", own.arguments);
        json after = followed_view(client, request.name);
        if (!before.is_null() && before.at("folder") != after.at("folder"))
            after["previousFolder"] = before["folder"];
        return after;
    });
}

json delete_unfollowed(remote::Rpc& daemon, const std::string& name) {
    json releases = daemon.call("channel-clean", {{"name", name}, {"delete", "all"}}).at("releases");
    for (const json& one : releases)
        if (const std::string kept = one.at("kept"); !kept.empty())
            throw Error(ExitCode::kFileSystem, one.at("path").get<std::string>(),
                        "is not deleted, because " + kept, "run this command again afterwards");
    return releases;
}

ChannelRequest import_request(const fs::path& path, const fs::path& content, const remote::RpcTargets& rpc,
                              const FleetAccess& fleet) {
    const std::string bytes = load_bundle(path, fleet);
    const channel::Bundle bundle = channel::read_bundle(bytes, kMaxManifestOfRelease, path.string());
    const std::string name = channel::read_signed_root(bundle.root, path.string()).root.name;
    json request{{"file", encode_base64(bytes)}};
    if (!content.empty()) {
        if (rpc.addresses.empty() && !is_there(content)) throw file_error(content.string(), ENOENT);
        request["content"] = fs::absolute(content).lexically_normal().string();
    }
    return {name, std::move(request)};
}

}  // namespace shoal::client
