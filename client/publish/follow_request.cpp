#include "client/publish/follow_request.hpp"

#include <cerrno>

#include "channel/ed25519.hpp"
#include "channel/publication.hpp"
#include "client/channels/channel_tracker.hpp"
#include "client/content/existing_content.hpp"
#include "client/daemon/channels/follow_store.hpp"
#include "client/publish/channel_file.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using nlohmann::json;

constexpr std::size_t kMostBundle = kMaxManifestOfRelease + (std::size_t{1} << 20);

/// @param path  or an http(s) URL
std::string load_bundle(const fs::path& path) {
    if (!fetch::is_http(path.native())) return read_file(path, kMostBundle);
    fetch::HttpRequest request;
    request.url = path.native();
    return fetch::get_text(request, kMostBundle);
}

/// The daemon runs programs only for who may write into its state folder.
/// @return the mark by which it knows that it was us
std::string write_programs(const FollowOptions& options, const std::string& channel) {
    const std::vector<remote::RpcAddress> daemons = daemons_of(options.rpc);
    if (daemons.size() > 1)
        throw Error(ExitCode::kUsage, "--check, --on-switch", "are for the daemon of this machine",
                    "call follow on each machine");
    remote::RpcClient client(daemons.front());
    const json session = client.call("session-get", json::object());
    const fs::path path = daemon::hooks_path(session.at("config-dir").get<std::string>(), channel);
    channel::Sha256 random{};
    channel::fill_randomly(random.data(), random.size());
    daemon::FollowHooks hooks{options.check, options.on_switch,
                              std::chrono::ceil<std::chrono::seconds>(options.hook_timeout).count(),
                              hex(channel::view(random))};
    try {
        write_file_atomically(path, daemon::write_hooks(hooks), Overwrite::kYes, 0640);
    } catch (const Error& failure) {
        throw Error(
            failure.code(), path.string(), failure.what(),
            "programs run with the daemon's rights: call follow on its machine, as its user or as root");
    }
    return hooks.mark;
}

}  // namespace

ChannelRequest follow_request(const FollowOptions& options) {
    const ChannelFile file = load_channel(options.channel);
    const std::string& name = file.root.root.name;
    if (options.to.empty())
        throw Error(ExitCode::kUsage, "--to", "it is missing", "name the folder for the channel's releases");
    if (!options.rpc.addresses.empty() && !options.to.is_absolute())
        throw Error(ExitCode::kUsage, "--to " + options.to.string(), "not an absolute path",
                    "it is a folder of the daemon's machine");
    json request{{"channel", encode_base64(channel::write_signed_root(file.root))},
                 {"folder", fs::absolute(options.to).lexically_normal().string()},
                 {"place", options.place},
                 {"labels", options.labels}};
    if (!options.check.empty() || !options.on_switch.empty())
        request["hooks-mark"] = write_programs(options, name);
    return {name, std::move(request)};
}

ChannelRequest import_request(const fs::path& path, const fs::path& content, const remote::RpcTargets& rpc) {
    const std::string bytes = load_bundle(path);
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
