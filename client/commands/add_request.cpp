#include "client/commands/add_request.hpp"

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "client/commands/rpc_options.hpp"
#include "client/content/file_selection.hpp"
#include "client/source/magnet.hpp"
#include "client/source/torrent_source.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

/// Indices of what the globs leave out, counted as the daemon counts them: without padding.
std::vector<std::size_t> unwanted_files(const std::string& manifest_bytes, const AddOptions& options,
                                        const std::string& torrent) {
    const FileSelection selection =
        select_files(manifest::parse_manifest(manifest_bytes, torrent), options.files);
    std::vector<std::size_t> unwanted;
    for (std::size_t i = 0; i < selection.choices.size(); ++i) {
        if (selection.choices[i] < 0) unwanted.push_back(i);
    }
    return unwanted;
}

Added read_added(const json& answer) {
    Added added;
    if (answer.contains("error")) {
        added.refused = answer.at("error");
        return added;
    }
    added.duplicate = answer.contains("torrent-duplicate");
    const json& torrent = answer.at(added.duplicate ? "torrent-duplicate" : "torrent-added");
    added.id = torrent.at("id");
    added.name = torrent.at("name");
    added.hash = torrent.at("hashString");
    return added;
}

/// With the request that every Transmission knows. A refusal is answered as torrents-add does it.
json add_alone(remote::RpcClient& client, const AddCall& call) {
    try {
        return json::parse(client.call("torrent-add", call.arguments));
    } catch (const remote::Refusal& refusal) {
        return {{"error", refusal.why()}};
    }
}

json request_for(const AddOptions& options, const std::string& torrent) {
    constexpr std::size_t kMaxBytes = 256u << 20;
    json arguments = json::object();
    std::error_code ignored;  // a magnet link may be longer than any file's name
    const bool local = std::filesystem::exists(torrent, ignored);
    const std::string magnet = local ? "" : as_magnet(torrent);
    const std::string path = magnet.empty() ? path_of(torrent) : "";
    if (!local && magnet.empty()) require_known_scheme(torrent);
    if (!magnet.empty() || (!local && path.find("://") != std::string::npos)) {
        if (!options.files.empty())
            throw Error(ExitCode::kUsage, "--files", "what there is to choose from is in the .torrent",
                        "give the .torrent file instead of " + torrent);
        arguments["filename"] = magnet.empty() ? torrent : magnet;
    } else {
        const std::string manifest = read_file(path, kMaxBytes);
        manifest::parse_manifest(manifest, torrent);  // the daemon does not know what it is called here
        if (!options.files.empty()) {
            const auto unwanted = unwanted_files(manifest, options, torrent);
            if (!unwanted.empty()) arguments["files-unwanted"] = unwanted;  // an empty list would be all
        }
        arguments["metainfo"] = encode_base64(manifest);
    }
    if (!options.folder.empty()) arguments["download-dir"] = options.folder.string();
    if (options.paused) arguments["paused"] = true;
    if (!options.reuse.empty()) arguments["reuse"] = options.reuse.string();
    if (options.force) arguments["replace"] = true;
    if (options.keep_old) arguments["keep-old"] = true;
    if (options.priority) arguments["bandwidthPriority"] = *options.priority;
    if (!options.labels.empty()) arguments["labels"] = options.labels;
    return arguments;
}

}  // namespace

void add_torrent_options(CLI::App& command, AddOptions& options) {
    command.add_option("--dir", options.folder, "Where the content goes, on the daemon's machine")
        ->type_name("DIR");
    command.add_flag("--paused", options.paused, "Wait for 'shoal resume'");
    add_priority_option(command, options.priority);
    command.add_option("--label", options.labels, "A word to find it by, again for another one")
        ->type_name("WORD")
        ->allow_extra_args(false);
    command
        .add_option("--files", options.files,
                    "Download only files that this matches, again for more: '*.json', 'train/*'")
        ->type_name("GLOB")
        ->allow_extra_args(false);
    command
        .add_option("--reuse", options.reuse,
                    "An older version, on the daemon's machine; only what changed is "
                    "downloaded, and it stays as it is")
        ->type_name("PATH");
    command.add_flag(
        "-f,--force", options.force,
        "Replace other content of the same name; once the download is verified, and without --reuse "
        "that is where it starts");
    command.add_flag("--keep-old", options.keep_old,
                     "Replace it, and leave the old content beside it as NAME.old");
}

std::vector<AddCall> add_requests(const AddOptions& options, const RefusedTorrent& refused) {
    if (!options.folder.empty() && !options.folder.is_absolute())
        throw Error(ExitCode::kUsage, "--dir " + options.folder.string(), "not an absolute path",
                    "it is a folder of the daemon's machine");
    if (!options.reuse.empty() && !options.reuse.is_absolute())
        throw Error(ExitCode::kUsage, "--reuse " + options.reuse.string(), "not an absolute path",
                    "it is a path of the daemon's machine");
    if (!options.reuse.empty() && options.torrents.size() > 1)
        throw Error(ExitCode::kUsage, "--reuse", "is for one torrent", "call add once for each");
    std::vector<AddCall> calls;
    for (const std::string& torrent : options.torrents) {
        try {
            calls.push_back({torrent, request_for(options, torrent).dump()});
        } catch (const Error& error) {
            if (!refused) throw;
            refused(torrent, error);
        }
    }
    return calls;
}

Added added_of(const std::string& reply) {
    return read_added(json::parse(reply));
}

std::vector<Added> add_torrents(remote::RpcClient& client, const std::vector<AddCall>& calls) {
    constexpr std::size_t kMost = 1000;           // the daemon does nothing else meanwhile
    constexpr std::size_t kMostBytes = 8u << 20;  // of a request; a larger torrent goes alone
    std::vector<Added> all;
    const auto take = [&](const json& answer) {
        Added& added = all.emplace_back(read_added(answer));
        added.torrent = calls.at(all.size() - 1).torrent;
        if (!added.refused.empty() && !added.refused.starts_with(added.torrent))
            added.refused = added.torrent + ": " + added.refused;
    };
    if (calls.size() == 1) {
        take(add_alone(client, calls.front()));
        return all;
    }
    for (std::size_t next = 0; next < calls.size();) {
        std::string list;
        std::size_t count = 0;
        while (next + count < calls.size() && count < kMost &&
               (count == 0 || list.size() + calls[next + count].arguments.size() <= kMostBytes)) {
            list += (count == 0 ? "" : ",") + calls[next + count].arguments;
            ++count;
        }
        const json answer = json::parse(client.call("torrents-add", R"({"torrents":[)" + list + "]}"));
        for (const json& one : answer.at("torrents")) take(one);
        next += count;
    }
    return all;
}

}  // namespace shoal::client
