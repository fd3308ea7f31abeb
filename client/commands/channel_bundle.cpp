#include "client/commands/channel_bundle.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <nlohmann/json.hpp>
#include <optional>

#include "channel/channel_name.hpp"
#include "client/channels/channel_trackers.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"

namespace shoal::client {

namespace fs = std::filesystem;
using nlohmann::json;

namespace {

constexpr std::size_t kMostBundle = kMaxManifestOfRelease + (std::size_t{1} << 20);

/// @param path  or an http(s) URL
std::string load_bundle(const fs::path& path) {
    if (!fetch::is_http(path.native())) return read_file(path, kMostBundle);
    fetch::HttpRequest request;
    request.url = path.native();
    return fetch::get_text(request, kMostBundle);
}

}  // namespace

void export_channel(const std::string& name_or_file, const fs::path& output, const std::string& token,
                    bool as_json) {
    const ChannelFile file = load_newest_channel(name_or_file, print_warning);
    const channel::Root& root = file.root.root;
    const ChannelTrackers trackers(root, token, print_warning);
    const auto current = trackers.current();
    if (!current)
        throw Error(ExitCode::kFailed, root.name, "has no release yet", "publish one with 'shoal publish'");
    const fs::path to = output.empty()
                            ? fs::path(channel::channel_file_name(root.name)).replace_extension(".bundle")
                            : output;
    write_file_atomically(
        to,
        channel::write_bundle({channel::write_signed_root(file.root), channel::write_publication(*current),
                               trackers.earlier_roots()}),
        Overwrite::kYes);
    const channel::Head& head = current->head.head;
    if (as_json) {
        const nlohmann::ordered_json out{{"channel", root.name},
                                         {"release", head.release},
                                         {"sequence", head.sequence},
                                         {"expires", head.expires},
                                         {"file", to.string()}};
        return fmt::print("{}\n", out.dump(2));
    }
    fmt::print("{} release {} in {}, good until {}\n", root.name, head.release, to.string(),
               utc(head.expires));
}

void import_channel(const fs::path& path, const fs::path& content, const RpcOptions& rpc) {
    const std::string bytes = load_bundle(path);
    const channel::Bundle bundle = channel::read_bundle(bytes, kMaxManifestOfRelease, path.string());
    const std::string name = channel::read_signed_root(bundle.root, path.string()).root.name;
    json request{{"file", encode_base64(bytes)}};
    if (!content.empty()) {
        if (rpc.rpc.empty() && !is_there(content)) throw file_error(content.string(), ENOENT);
        request["content"] = fs::absolute(content).lexically_normal().string();
    }
    const auto replies = ask_daemons<json>(rpc, [&](remote::RpcClient& client) {
        return json::parse(client.call("channel-import", request.dump()));
    });
    if (!any_answer(replies)) return finish(replies);
    json list = json::array();
    std::optional<Error> refused;
    for (const auto& reply : replies) {
        if (!reply.answer) continue;
        const std::string why = reply.answer->value("refused", std::string());
        if (!why.empty())
            refused = Error(ExitCode::kRefused, host_prefix(replies, reply) + path.string(), why,
                            "what is current stays");
        list.push_back({{"name", name}, {"refused", why}});
        if (replies.size() > 1) list.back()["host"] = reply.host;
        if (why.empty() && !rpc.json) fmt::print("{}{} taken\n", host_prefix(replies, reply), name);
    }
    if (rpc.json) fmt::print("{}\n", list.dump(2));
    if (refused) throw Error(*refused);
    finish(replies);
}

}  // namespace shoal::client
