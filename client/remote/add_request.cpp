#include "client/remote/add_request.hpp"

#include <nlohmann/json.hpp>

#include "client/content/file_selection.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "common/net/url.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::remote {
namespace {

using nlohmann::json;

/// Indices of what the globs leave out, counted as the daemon counts them: without padding.
std::vector<std::size_t> unwanted_files(const std::string& manifest_bytes, const AddOptions& options,
                                        const std::string& torrent) {
    const client::FileSelection selection =
        client::select_files(manifest::parse_manifest(manifest_bytes, torrent), options.files);
    std::vector<std::size_t> unwanted;
    for (std::size_t i = 0; i < selection.choices.size(); ++i) {
        if (selection.choices[i] < 0) unwanted.push_back(i);
    }
    return unwanted;
}

/// With the request that every Transmission knows. A refusal is answered as torrents-add does it.
json add_alone(Rpc& client, const AddCall& call) {
    try {
        return client.call("torrent-add", try_parse_json(call.arguments));
    } catch (const Refusal& refusal) {
        return {{"error", refusal.why()}};
    }
}

json request_for(const AddOptions& options, const std::string& torrent) {
    json arguments = json::object();
    std::error_code ignored;  // a magnet link may be longer than any file's name
    const auto loaded = options.manifests.find(torrent);
    const bool local = loaded != options.manifests.end() || std::filesystem::exists(torrent, ignored);
    const std::string magnet = local ? "" : client::as_magnet(torrent);
    const std::string path = magnet.empty() ? client::path_of(torrent) : "";
    if (!local && magnet.empty()) client::require_known_scheme(torrent);
    if (!magnet.empty() || (!local && split_url(path))) {
        if (!options.files.empty())
            throw Error(ExitCode::kUsage, "--files", "needs the torrent's file list",
                        "pass a local .torrent file instead of " + torrent);
        arguments["filename"] = magnet.empty() ? torrent : magnet;
    } else {
        const std::string manifest =
            loaded != options.manifests.end() ? loaded->second : read_file(path, manifest::kMaxManifestBytes);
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

/// The answers for calls[first] to calls[end - 1], from one request if the daemon knows torrents-add.
json add_batch(Rpc& client, const std::vector<AddCall>& calls, std::size_t first, std::size_t end) {
    if (calls.size() > 1) {
        json torrents = json::array();
        for (std::size_t i = first; i < end; ++i) torrents.push_back(try_parse_json(calls[i].arguments));
        try {
            return client.call("torrents-add", {{"torrents", std::move(torrents)}}).at("torrents");
        } catch (const Refusal& refusal) {
            if (refusal.why() != "method name not recognized") throw;
        }
    }
    json answers = json::array();
    for (std::size_t i = first; i < end; ++i) answers.push_back(add_alone(client, calls[i]));
    return answers;
}

Merged merged_of(const json& answer) {
    Merged merged;
    answer.at("trackers").get_to(merged.trackers);
    answer.at("web_seeds").get_to(merged.web_seeds);
    answer.at("metadata").get_to(merged.metadata);
    for (const json& ignored : answer.at("ignored"))
        merged.ignored.emplace_back(ignored.at("url").get<std::string>(),
                                    ignored.at("why").get<std::string>());
    return merged;
}

}  // namespace

std::vector<AddCall> add_requests(const AddOptions& options, const RefusedTorrent& refused) {
    if (!options.folder.empty() && !options.folder.is_absolute())
        throw Error(ExitCode::kUsage, "--dir " + options.folder.string(), "not an absolute path",
                    "pass an absolute path on the daemon's host");
    if (!options.reuse.empty() && !options.reuse.is_absolute())
        throw Error(ExitCode::kUsage, "--reuse " + options.reuse.string(), "not an absolute path",
                    "pass an absolute path on the daemon's host");
    if (!options.reuse.empty() && options.torrents.size() > 1)
        throw Error(ExitCode::kUsage, "--reuse", "works with only one torrent",
                    "run 'shoal add' separately for each torrent");
    std::vector<AddCall> calls;
    for (const std::string& torrent : options.torrents) {
        try {
            calls.push_back({torrent, dump_json_exactly(request_for(options, torrent))});
        } catch (const Error& error) {
            if (!refused) throw;
            refused(torrent, error);
        }
    }
    return calls;
}

Added added_of(const json& answer) {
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
    if (torrent.contains("shoalMerged")) added.merged = merged_of(torrent.at("shoalMerged"));
    return added;
}

std::vector<Added> add_torrents(Rpc& client, const std::vector<AddCall>& calls) {
    constexpr std::size_t kMaxTorrents = 1000;   // the daemon does nothing else meanwhile
    constexpr std::size_t kMaxBytes = 8u << 20;  // of a request; a larger torrent goes alone
    std::vector<Added> all;
    for (std::size_t first = 0, end = 0; first < calls.size(); first = end) {
        for (std::size_t bytes = 0; end < calls.size() && end - first < kMaxTorrents; ++end) {
            bytes += calls[end].arguments.size() + 1;
            if (end > first && bytes > kMaxBytes) break;
        }
        for (const json& answer : add_batch(client, calls, first, end)) {
            Added& added = all.emplace_back(added_of(answer));
            added.torrent = calls.at(all.size() - 1).torrent;
            if (!added.refused.empty() && !added.refused.starts_with(added.torrent))
                added.refused = added.torrent + ": " + added.refused;
        }
    }
    return all;
}

}  // namespace shoal::remote
