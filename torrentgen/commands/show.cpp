#include <fmt/chrono.h>
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/units.hpp"
#include "manifest/find_manifests.hpp"
#include "manifest/lint.hpp"
#include "manifest/manifest.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"
#include "torrentgen/commands/commands.hpp"
#include "torrentgen/commands/options.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

using nlohmann::json;

struct ShowOptions {
    std::string torrent;
    bool json = false;
    bool chunk_index = false;
};

json to_json(const manifest::Manifest& manifest) {
    json files = json::array();
    for (const auto& file : manifest.files) {
        json entry = {{"path", file.path}, {"size", file.size}};
        if (file.pad) entry["pad"] = true;
        if (file.executable) entry["executable"] = true;
        if (!file.symlink.empty()) entry["symlink"] = file.symlink;
        files.push_back(std::move(entry));
    }
    json out = {{"name", manifest.name},
                {"format", format_name(format_of(manifest))},
                {"single_file", manifest.single_file},
                {"size", manifest.total_size},
                {"piece_size", manifest.piece_size},
                {"pieces", manifest.piece_count},
                {"private", manifest.is_private},
                {"trackers", manifest.trackers},
                {"web_seeds", manifest.web_seeds},
                {"dht_nodes", manifest.dht_nodes},
                {"files", std::move(files)},
                {"magnet", manifest::magnet_link(manifest)},
                {"unusual", manifest::lint(manifest)}};
    const auto add = [&](const char* key, const std::string& value) {
        if (!value.empty()) out[key] = value;
    };
    add("info_hash_v1", manifest.info_hash_v1);
    add("info_hash_v2", manifest.info_hash_v2);
    add("comment", manifest.comment);
    add("created_by", manifest.created_by);
    add("source", manifest.source);
    add("ssl_ca", manifest.ssl_ca);
    if (manifest.created_at) out["created_at"] = *manifest.created_at;
    for (const auto& entry : manifest.tree_entries) {
        if (entry.link.empty())
            out["empty_directories"].push_back(entry.path);
        else
            out["links"].push_back({{"path", entry.path}, {"text", entry.link}});
    }
    for (const auto& [path, readers] : manifest.private_paths)
        out["private_paths"].push_back({{"path", path}, {"readers", manifest::readers_name(readers)}});
    if (!manifest.similar.empty()) out["similar"] = manifest.similar;
    if (!manifest.collections.empty()) out["collections"] = manifest.collections;
    return out;
}

std::string date_text(std::int64_t seconds) {
    constexpr std::int64_t kYear9999 = 253402300799;
    if (seconds > kYear9999) return fmt::format("{} seconds after 1970", seconds);
    return fmt::format("{:%Y-%m-%d %H:%M:%S} UTC", fmt::gmtime(static_cast<std::time_t>(seconds)));
}

void print_file(const manifest::FileEntry& file, std::string_view name, std::size_t depth) {
    std::string label = std::string(2 * depth, ' ') + printable(name);
    if (!file.symlink.empty()) label += " -> " + printable(file.symlink);
    if (file.executable) label += " *";
    fmt::print("  {:>11}  {}\n", file.symlink.empty() ? format_size(file.size) : "", label);
}

/// Folders as they open and close along the list; an order that jumps between folders repeats them.
void print_tree(const manifest::Manifest& manifest) {
    std::vector<std::string_view> open;
    std::uint64_t pad_files = 0;
    std::uint64_t pad_bytes = 0;
    for (const auto& file : manifest.files) {
        if (file.pad) {
            ++pad_files;
            pad_bytes += file.size;
            continue;
        }
        const auto elements = manifest::split_path(file.path);
        std::size_t common = 0;
        while (common < open.size() && common + 1 < elements.size() && open[common] == elements[common])
            ++common;
        open.resize(common);
        for (; open.size() + 1 < elements.size(); open.push_back(elements[open.size()])) {
            fmt::print("  {:>11}  {}{}/\n", "", std::string(2 * open.size(), ' '),
                       printable(elements[open.size()]));
        }
        print_file(file, elements.back(), open.size());
    }
    if (pad_files > 0)
        fmt::print("  {:>11}  padding in {}\n", format_size(pad_bytes), count_of(pad_files, "pad file"));
}

void print_human(const manifest::Manifest& manifest) {
    print_field("name", manifest.name);
    print_field("info-hash", manifest.info_hash());
    if (!manifest.info_hash_v1.empty()) print_field("v2", manifest.info_hash_v2);
    const auto files = std::count_if(manifest.files.begin(), manifest.files.end(),
                                     [](const auto& file) { return !file.pad; });
    print_field("size", size_text(manifest.total_size, static_cast<std::size_t>(files)));
    print_field("pieces",
                fmt::format("{} of {}", manifest.piece_count, format_exact_size(manifest.piece_size)));
    print_field("format", format_name(format_of(manifest)));
    for (const auto& [path, readers] : manifest.private_paths)
        print_field("readers", fmt::format("{} only: {}", manifest::readers_name(readers),
                                           printable(path.empty() ? manifest.name : path)));
    if (manifest.is_private) print_field("private", "yes: no DHT, no peer exchange");
    for (std::size_t tier = 0; tier < manifest.trackers.size(); ++tier) {
        for (const std::string& url : manifest.trackers[tier]) {
            print_field(manifest.trackers.size() == 1 ? "tracker" : fmt::format("tracker {}", tier + 1), url);
        }
    }
    for (const std::string& url : manifest.web_seeds) print_field("web seed", url);
    for (const std::string& node : manifest.dht_nodes) print_field("DHT node", node);
    for (const std::string& hash : manifest.similar) print_field("similar", hash);
    for (const std::string& name : manifest.collections) print_field("collection", name);
    if (!manifest.ssl_ca.empty())
        print_field("peers", "only those with a certificate signed by the torrent's CA (TLS)");
    print_field("source", manifest.source);
    print_field("comment", manifest.comment);
    print_field("created by", manifest.created_by);
    if (manifest.created_at) print_field("created", date_text(*manifest.created_at));
    for (const std::string& oddity : manifest::lint(manifest)) print_field("unusual", oddity);
    if (manifest.single_file) return;
    fmt::print("files\n");
    print_tree(manifest);
    print_tree_entries(manifest.tree_entries);
}

void print_chunk_index(const std::string& index, const std::string& torrent) {
    if (index.empty())
        throw Error(ExitCode::kFailed, torrent, "the manifest has no chunk index",
                    "create it with --chunk-index");
    write_to_stdout(index);
}

/// The file names of manifests, by what is unusual about them.
using Unusual = std::map<std::string, std::vector<std::string>>;

/// The first few: what is unusual about thousands must not fill the screen.
std::string some_of(const std::vector<std::string>& names) {
    constexpr std::size_t kMost = 5;
    std::string text;
    for (std::size_t n = 0; n < std::min(names.size(), kMost); ++n) text += (n > 0 ? ", " : "") + names[n];
    if (names.size() > kMost) text += fmt::format(" and {} more (--json lists all)", names.size() - kMost);
    return text;
}

/// What is unusual about a folder's manifests, and about which; the most frequent first.
void print_unusual(const Unusual& unusual) {
    constexpr std::size_t kMost = 10;
    std::vector<std::pair<std::size_t, std::string>> sorted;
    for (const auto& [what, names] : unusual) sorted.emplace_back(names.size(), what);
    std::sort(sorted.rbegin(), sorted.rend());
    for (std::size_t n = 0; n < std::min(sorted.size(), kMost); ++n) {
        const auto& [count, what] = sorted[n];
        print_field("unusual", fmt::format("{}: {}", count_of(count, "manifest"), what));
        print_field("", some_of(unusual.at(what)));
    }
    if (sorted.size() > kMost)
        print_field("unusual", fmt::format("{} more warnings (--json lists all)", sorted.size() - kMost));
}

/// All manifests of a folder, a line each.
void show_folder(const ShowOptions& options) {
    if (options.chunk_index)
        throw Error(ExitCode::kUsage, options.torrent,
                    "--chunk-index needs a single manifest, not a directory", "pass one .torrent file");
    const auto paths = manifest::find_manifests(options.torrent);
    Failures failures;
    std::uint64_t bytes = 0;
    Unusual unusual;
    for (const auto& path : paths) {
        try {
            const manifest::Manifest manifest = manifest::load_manifest(path.string());
            bytes += manifest.total_size;
            if (options.json) {
                json out = to_json(manifest);
                out["manifest"] = path.string();
                fmt::print("{}\n", dump_json(out));
                continue;
            }
            fmt::print("{}  {:>11}  {}\n", manifest.info_hash(), format_size(manifest.total_size),
                       printable(manifest.name));
            for (const std::string& oddity : manifest::lint(manifest))
                unusual[oddity].push_back(path.filename().string());
        } catch (const Error& error) {
            failures.add(error);
        }
    }
    if (!options.json) fmt::print("{}, {}\n", count_of(paths.size(), "manifest"), format_size(bytes));
    print_unusual(unusual);
    failures.judge(paths.size(), "could not be read");
}

void run_show(const ShowOptions& options) {
    std::error_code ignored;
    if (std::filesystem::is_directory(options.torrent, ignored)) return show_folder(options);
    std::string bytes;
    const manifest::Manifest manifest = manifest::load_manifest(options.torrent, &bytes);
    if (options.chunk_index) {
        print_chunk_index(manifest::chunk_index_of(bytes, options.torrent), options.torrent);
    } else if (options.json) {
        fmt::print("{}\n", dump_json(to_json(manifest), 2));
    } else {
        print_human(manifest);
    }
}

}  // namespace

void setup_show(CLI::App& app) {
    const auto options = std::make_shared<ShowOptions>();
    CLI::App* command = app.add_subcommand("show", "Show the contents of a manifest");
    command->footer(
        "Examples:\n  torrentgen show model.bin.torrent\n"
        "  torrentgen show --json model.bin.torrent | jq .info_hash_v1\n"
        "  torrentgen show manifests/\n");
    add_torrent(*command, options->torrent, "Manifest file, or a directory of manifests");
    command->add_flag("--json", options->json, "Print the result as JSON");
    command->add_flag("--chunk-index", options->chunk_index,
                      "Write the chunk index to standard output, in casync's .caibx format");
    command->callback([options] { run_show(*options); });
}

}  // namespace shoal::torrentgen
